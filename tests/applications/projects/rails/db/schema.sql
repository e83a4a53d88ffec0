create table posts (title text primary key);
