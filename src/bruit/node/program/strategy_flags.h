// The flags that choose a strategy and its options, shared by all that run one: nodes, `bruit sim`.
#pragma once

#include <CLI/App.hpp>
#include <array>
#include <string_view>

#include "bruit/core/strategy_options.h"
#include "bruit/terminal/flags/idle_flag.h"

namespace bruit::cli {

// The flags that only `rounds` uses, apart from its latency budget.
inline constexpr std::array<std::string_view, 7> rounds_flags{
    "--fan-out",      "--latency-hint", "--sweep-interval",    "--retain-for",
    "--retain-bytes", "--horizon",      "--unreplicated-bytes"};

// Adds the flags; what `options` holds already are the defaults shown in the help. `options`
// outlives the parse.
void add_strategy_options(CLI::App& app, core::StrategyOptions& options);

// What no flag can tell alone. To be called after the parse of `app`; throws CLI::ValidationError,
// which names the flag. Calls `on_idle` for each flag that the strategy does not use.
void check_strategy_options(const CLI::App& app, const core::StrategyOptions& options,
                            OnIdleFlag on_idle);

// Whether what the flag, such as "--fan-out", sets makes a difference to that strategy. True for
// flags that are not about strategies.
bool strategy_uses(core::StrategyKind kind, std::string_view flag);

}  // namespace bruit::cli
