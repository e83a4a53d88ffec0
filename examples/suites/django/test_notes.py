import uuid

import pytest
from django.test import Client
from notes.models import Note


@pytest.mark.django_db
def test_a_note_is_stored(client: Client) -> None:
    text = uuid.uuid4().hex
    assert client.post("/notes", {"text": text}).status_code == 200
    assert text in client.get("/notes").json()["notes"]
    assert Note.objects.filter(text=text).count() == 1
