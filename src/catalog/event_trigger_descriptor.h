#pragma once

#include "catalog/descriptors.h"

namespace aerolith {

/// Has no schema.
struct EventTriggerDescriptor : ObjectHead {
    static constexpr char kClass = 'e';    // on disk: never change
    static constexpr Oid kCatalog = 3466;  // pg_event_trigger

    std::string event;  // ddl_command_start, ddl_command_end, sql_drop
    Oid function = kInvalidOid;
    char enabled = 'O';             // as TriggerDescriptor's
    std::vector<std::string> tags;  // of the commands that it fires for; empty: all

    std::vector<Oid> needs() const { return {function}; }
};

}  // namespace aerolith
