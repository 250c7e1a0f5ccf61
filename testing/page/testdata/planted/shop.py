"""Typed tasks and Celery's, which pass on a value of --secrets-file."""

import os

import valstorm
import valstorm.celery
from celery import Celery

app = Celery("shop", broker="belfry://127.0.0.1:1")  # within a run, messages go through the executor


def note(way, value):
    with open(os.environ["JOURNAL"], "a") as journal:
        journal.write(f"{way}\t{value}\n")

    print(value)
    return value


def make_link():
    return "https://files.example.com/a?key=" + os.environ["FILE_KEY"]


@valstorm.task
def receive(way: str, link: str) -> str:
    return note(way, link)


@app.task
def deliver(link, way):
    return note(way, link)


@app.task
def sign():
    return make_link()


@app.task
def reset(way, code):
    note(way, code)
    if way == "confidential":
        reset.delay("confidential by position", code)


@valstorm.task
def send() -> None:
    link = valstorm.step("link", make_link)

    receive.enqueue("enqueue", make_link())
    deliver.delay(make_link(), "delay")
    (sign.s() | deliver.s("chain")).delay()

    receive.using(name="first").call("task's call", make_link())
    receive.using(name="second").call("task's step", link)
