#!/usr/bin/env elixir
# The node of examples/broadcast.go. Elixir 1.14 has no JSON, and these flat messages need none.
defmodule Gossip do
  def main do
    node = self()

    spawn_link(fn ->
      Enum.each(IO.stream(:stdio, :line), &send(node, {:line, &1}))
      System.halt()
    end)

    send(node, :retry)
    loop(%{name: nil, values: MapSet.new(), pending: %{}})
  end

  defp loop(state) do
    receive do
      {:line, line} ->
        loop(handle(field(line, "type"), line, state))

      :retry ->
        for {peer, values} <- state.pending, MapSet.size(values) > 0 do
          post(state, peer, ~s("type":"gossip",#{messages(values)}))
        end

        Process.send_after(self(), :retry, 100 + :rand.uniform(100))
        loop(state)
    end
  end

  defp handle("init", line, state) do
    name = field(line, "node_id")
    pending = Map.new(list(line, "node_ids") -- [name], &{&1, MapSet.new()})
    reply(%{state | name: name, pending: pending}, line)
  end

  defp handle("broadcast", line, state) do
    value = field(line, "message")
    pending = Map.new(state.pending, fn {peer, values} -> {peer, MapSet.put(values, value)} end)
    reply(%{state | values: MapSet.put(state.values, value), pending: pending}, line)
  end

  defp handle("read", line, state), do: reply(state, line, "," <> messages(state.values))

  defp handle("gossip", line, state) do
    values = MapSet.new(list(line, "messages"))
    post(state, field(line, "src"), ~s("type":"gossip_ok",#{messages(values)}))
    %{state | values: MapSet.union(state.values, values)}
  end

  defp handle("gossip_ok", line, state) do
    values = MapSet.new(list(line, "messages"))
    update_in(state.pending[field(line, "src")], &MapSet.difference(&1, values))
  end

  defp handle(_, line, state), do: reply(state, line)

  defp field(line, key), do: List.last(Regex.run(~r/"#{key}": *"?(\w+)/, line))

  defp list(line, key) do
    String.split(List.last(Regex.run(~r/"#{key}": *\[(.*?)\]/, line)), [",", "\"", " "], trim: true)
  end

  defp messages(values), do: ~s("messages":[#{Enum.join(values, ",")}])

  defp reply(state, line, rest \\ "") do
    body = ~s("type":"#{field(line, "type")}_ok","in_reply_to":#{field(line, "msg_id")}#{rest})
    post(state, field(line, "src"), body)
    state
  end

  defp post(state, to, body), do: IO.puts(~s({"src":"#{state.name}","dest":"#{to}","body":{#{body}}}))
end

Gossip.main()
