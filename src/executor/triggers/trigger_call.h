#pragma once

#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "catalog/descriptors.h"
#include "types/user_defined/user_defined_type.h"
#include "types/value.h"

namespace aerolith {

class CteSource;
struct LaterRuns;
struct TriggerEvent;

/// The calls of one AFTER ROW trigger, between which nothing else writes or waits.
struct LaterTriggerCalls {
    std::vector<std::shared_ptr<const TriggerEvent>> events;
    std::size_t current = 0;
    std::shared_ptr<LaterRuns> runs;  ///< kept here for the function that runs the calls
};

/// The arguments and context of one call of a trigger function.
struct TriggerCall {
    RelationPtr table;
    const TriggerDescriptor* trigger = nullptr;   // owned by `table`
    std::string_view operation;                   // INSERT, UPDATE, DELETE, TRUNCATE
    std::vector<RowTypeField> fields;             // the table's live columns
    const std::vector<Value>* old_row = nullptr;  // null if the operation has none
    const std::vector<Value>* new_row = nullptr;
    std::span<const std::int16_t> updated;  // attnums that UPDATE assigns; BEFORE only
    /// The transition tables, keyed by their ids in StatementState::ctes.
    std::map<std::uint32_t, CteSource*> tables;
    std::vector<std::string> table_names;  // in the order of their ids
    /// The WHEN condition of an AFTER ROW trigger is evaluated when the row changes, and its function is called later.
    /// For kCondition, each row may be followed by the values of its kSystemColumns.
    enum class Part : std::uint8_t { kBoth, kCondition, kFunction } part = Part::kBoth;
    LaterTriggerCalls* later = nullptr;
};

}  // namespace aerolith
