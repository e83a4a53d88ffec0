// A broadcast node that loses no value during a partition: challenge 3c. It retransmits
// unacknowledged values every 100 to 200 ms. Like Maelstrom's Go library, it handles each message in
// a goroutine.
package main

import (
	"bufio"
	"encoding/json"
	"math/rand"
	"os"
	"sync"
	"time"
)

type body struct {
	Type      string   `json:"type"`
	MsgID     int      `json:"msg_id,omitempty"`
	InReplyTo int      `json:"in_reply_to,omitempty"`
	NodeIDs   []string `json:"node_ids,omitempty"`
	Message   int      `json:"message,omitempty"`
	Messages  *[]int   `json:"messages,omitempty"`
}

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body body   `json:"body"`
}

var (
	lock           sync.Mutex
	name           string
	values         = map[int]bool{}
	unacknowledged = map[string]map[int]bool{}
	output         = json.NewEncoder(os.Stdout)
)

func list(set map[int]bool) *[]int {
	items := []int{}
	for item := range set {
		items = append(items, item)
	}
	return &items
}

func handle(request message) {
	lock.Lock()
	defer lock.Unlock()
	reply := body{Type: request.Body.Type + "_ok", InReplyTo: request.Body.MsgID}
	switch request.Body.Type {
	case "init":
		name = request.Dest
		for _, peer := range request.Body.NodeIDs {
			if peer != name {
				unacknowledged[peer] = map[int]bool{}
			}
		}
	case "broadcast":
		values[request.Body.Message] = true
		for _, pending := range unacknowledged {
			pending[request.Body.Message] = true
		}
	case "read":
		reply.Messages = list(values)
	case "gossip":
		for _, value := range *request.Body.Messages {
			values[value] = true
		}
		reply.Messages = request.Body.Messages
	case "gossip_ok":
		for _, value := range *request.Body.Messages {
			delete(unacknowledged[request.Src], value)
		}
		return
	}
	output.Encode(message{name, request.Src, reply})
}

func retransmit() {
	random := rand.New(rand.NewSource(time.Now().UnixNano()))
	for {
		time.Sleep(time.Duration(100+random.Intn(100)) * time.Millisecond)
		lock.Lock()
		for peer, pending := range unacknowledged {
			if len(pending) > 0 {
				output.Encode(message{name, peer, body{Type: "gossip", Messages: list(pending)}})
			}
		}
		lock.Unlock()
	}
}

func main() {
	go retransmit()
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		var request message
		if err := json.Unmarshal(input.Bytes(), &request); err != nil {
			panic(err)
		}
		go handle(request)
	}
}
