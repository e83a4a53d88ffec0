// A broadcast node for a cluster of one, whose goroutines share a map without a lock.
package main

import (
	"bufio"
	"encoding/json"
	"os"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

var values = map[any]bool{}

func handle(request message) {
	reply := map[string]any{"type": request.Body["type"].(string) + "_ok", "in_reply_to": request.Body["msg_id"]}
	switch request.Body["type"] {
	case "broadcast":
		values[request.Body["message"]] = true
	case "read":
		list := []any{}
		for value := range values {
			list = append(list, value)
		}
		reply["messages"] = list
	}
	json.NewEncoder(os.Stdout).Encode(message{request.Dest, request.Src, reply})
}

func main() {
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		var request message
		if err := json.Unmarshal(input.Bytes(), &request); err != nil {
			panic(err)
		}
		go handle(request)
	}
}
