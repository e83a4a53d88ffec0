services:
  app: {image: "app:${TAG}", command: [run], environment: {A: base, B: base, C: base}}
  db: {image: db, volumes: ["./data:/seed"]}
