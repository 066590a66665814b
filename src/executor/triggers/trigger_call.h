#pragma once

#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "catalog/descriptors.h"
#include "types/own/own_types.h"
#include "types/value.h"

namespace aerolith {

class WithRows;

/// What a trigger function is told.
struct TriggerCall {
    RelationPtr table;
    const TriggerDescriptor* trigger = nullptr;   // of the table
    std::string_view operation;                   // INSERT, UPDATE, DELETE, TRUNCATE
    std::vector<RowTypeField> fields;             // of the rows: the table's live columns
    const std::vector<Value>* old_row = nullptr;  // null: there is none
    const std::vector<Value>* new_row = nullptr;
    std::span<const std::int16_t> updated;  // attnum of what an UPDATE names; only BEFORE
    /// Transition tables, by the numbers that plans have for them (ExecContext::ctes).
    std::map<std::uint32_t, WithRows*> tables;
    std::vector<std::string> table_names;  // in the order of their numbers
};

}  // namespace aerolith
