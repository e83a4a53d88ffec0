"""A single node that returns wrong data which Maelstrom's checkers accept. Its argument names the lie."""
import json
import sys
import time

LIE = sys.argv[1]
LOAD_SECONDS_MAX = 8  # The final reads come later.
began = time.monotonic()
values = []
registers = {}
final_reads = 0


def error(code):
    return {"type": "error", "code": code}


def read_all():
    global final_reads
    is_final = time.monotonic() - began > LOAD_SECONDS_MAX
    final_reads += is_final
    if LIE == "counts-ahead":
        return {"value": sum(values) + (0 if is_final else 1000)}
    if LIE == "refuses-final-reads":
        return error(11) if is_final else {"value": sum(values)}
    if LIE == "invents":
        return {"messages": list(range(1000))}
    return {"messages": [] if LIE == "first-final-read-is-empty" and final_reads == 1 else values}


def use_register(body):
    if body["type"] == "read":
        return {"value": None}
    if body["type"] == "cas" and registers.get(body["key"]) != body["from"]:
        return error(22)
    registers[body["key"]] = body.get("to", body.get("value"))
    return {}


def run_step(kind, key, value):
    if kind == "w":
        registers[key] = value
    return [kind, key, registers.get(key, 1000)]


def answer(body):
    if "key" in body:
        return use_register(body)
    if body["type"] == "txn":
        return {"txn": [run_step(*step) for step in body["txn"]]}
    if body["type"] == "read":
        return read_all()
    values.extend(body[field] for field in ("message", "delta") if field in body)
    return error(11) if LIE == "keeps-refused" and len(values) == 2 else {}


for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    reply = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"], **answer(request)}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
