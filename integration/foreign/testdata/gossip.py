"""A program that speaks only the gossip interface. Arguments: its port, then addresses that it knows."""
import random, sys, threading, time
import requests
from flask import Flask, jsonify, request

app = Flask(__name__)
registry = {}
port, known = int(sys.argv[1]), sys.argv[2:]
EVERY = 1

def merge(entries):
    for address, entry in entries.items():
        old = registry.get(address)
        if old is None or old["last_update"] < entry["last_update"]:
            registry[address] = {"app_name": entry["app_name"], "last_update": entry["last_update"]}

def live():
    return {a: e for a, e in registry.items() if time.time() - e["last_update"] <= 60}

@app.get("/registry/list")
def listing():
    return jsonify(live())

@app.post("/registry/register_all")
def register_all():
    merge(request.get_json())
    return "ok"

@app.get("/registry/get_ip")
def get_ip():
    return request.remote_addr

def gossip():
    own = None
    while True:
        time.sleep(EVERY)
        others = [a for a in list(live()) + known if a != own]
        random.shuffle(others)
        for other in others: # not every address in the list speaks this interface
            to = "http://" + other
            try:
                answer = requests.get(to + "/registry/get_ip", timeout=2)
                answer.raise_for_status()
                own = answer.text.strip() + ":" + str(port)
                registry[own] = {"app_name": "program", "last_update": time.time()}
                requests.post(to + "/registry/register_all", json=live(), timeout=2)
                break
            except requests.RequestException:
                pass

threading.Thread(target=gossip, daemon=True).start()
app.run("127.0.0.1", port)
