#pragma once

#include <functional>

#include "common/result.h"
#include "session/event_triggers/event_rows.h"

namespace aerolith {

class Backend;

/// What the function of an event trigger is called for.
struct DdlEvent {
    std::string_view name;  // "sql_drop"
    std::string_view tag;
    const EventRows& rows;
};

/// Runs a statement that changes the catalog, with the event triggers that it fires around it.
Result<std::string> with_event_triggers(const ast::Statement& statement, Backend& session,
                                        const std::function<Result<std::string>()>& run);

}  // namespace aerolith
