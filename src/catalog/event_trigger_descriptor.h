#pragma once

#include "catalog/descriptors.h"
#include "catalog/stored_field.h"

namespace aerolith {

/// An event trigger. It does not belong to a schema.
struct EventTriggerDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'e';
    static constexpr Oid kCatalog = 3466;  // pg_event_trigger
    static constexpr std::string_view kWords = "event trigger";

    std::string event;  // ddl_command_start, ddl_command_end, sql_drop
    Oid function = kInvalidOid;
    char enabled = 'O';             // same values as TriggerDescriptor::enabled
    std::vector<std::string> tags;  // the command tags that it fires for; empty: all

    std::vector<Oid> needs() const { return {function}; }
    void visit_oids(auto&& visit) { visit(function); }
    void map_fields(auto& mapper) {
        STORED_FIELD(event), STORED_FIELD(function), STORED_FIELD(enabled);
        STORED_FIELD(tags);
    }
};

}  // namespace aerolith
