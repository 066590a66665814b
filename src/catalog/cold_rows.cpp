#include "catalog/cold_rows.h"

#include <boost/algorithm/hex.hpp>

#include "catalog/native_code.h"
#include "catalog/routine.h"
#include "common/field_codec.h"
#include "common/name_list.h"
#include "common/number_spelling.h"

namespace aerolith {
namespace {

/// The row identity, the storage for which it holds, and the time of the move.
constexpr std::string_view kMoveOption = "cold.move";

class ColdRowsWriter : public BasicFieldWriter<ColdRowsWriter> {};
class ColdRowsReader : public BasicFieldReader<ColdRowsReader> {
  public:
    using BasicFieldReader::BasicFieldReader;
};

void replace_cold_option(RelationDescriptor& table, std::string_view name, std::string_view value) {
    std::erase_if(table.options,
                  [&](const std::string& option) { return option.starts_with(name); });
    if (!value.empty()) table.options.push_back(fmt::format("{}={}", name, value));
}

std::int64_t move_field(const RelationDescriptor& table, std::size_t position) {
    for (const std::string_view field : split_names(table.option(kMoveOption)))
        if (position-- == 0) return number_or_zero<std::int64_t>(field);
    return 0;
}

}  // namespace

Result<ColdRows> cold_rows(const RelationDescriptor& table) {
    ColdRows rows;
    if (!is_cold(table)) return rows;
    const std::string_view text = table.option(kColdRowsOption);
    std::string bytes;
    if (text.size() % 2 == 0 && text.find_first_not_of("0123456789ABCDEF") == text.npos)
        boost::algorithm::unhex(text.begin(), text.end(), std::back_inserter(bytes));
    ColdRowsReader reader(bytes);
    reader(rows);
    if (reader.is_complete()) return rows;
    return error(SqlState::kDataCorrupted,
                 "the list of the cold objects of table \"{}\" is corrupt", table.name);
}

void set_cold_rows(RelationDescriptor& table, const ColdRows* rows) {
    ColdRowsWriter writer;
    if (rows) writer(*rows);
    replace_cold_option(table, kColdRowsOption, boost::algorithm::hex(writer.take()));
}

IndexId row_identity(const RelationDescriptor& table) {
    return move_field(table, 1) == table.storage ? static_cast<IndexId>(move_field(table, 0))
                                                 : table.storage;
}

std::int64_t moved_at(const RelationDescriptor& table) {
    return move_field(table, 2);
}

void note_move(RelationDescriptor& moved, const RelationDescriptor& before,
               std::int64_t unix_seconds) {
    replace_cold_option(moved, kMoveOption,
                        fmt::format("{},{},{}", row_identity(before), moved.storage, unix_seconds));
    // An older snapshot would find no rows in the new storage, or too many in the objects.
    moved.was_copied = true;
}

Error needs_warm_rows(std::string_view operation, const RelationDescriptor& table) {
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "cannot {} partition \"{}\" while it is in the cold tier", operation, table.name)
        .hint("Bring it back with aerolith.thaw_partition() first.");
}

const Routine& cold_scan_routine() {
    static const RoutinePtr routine = [] {
        FunctionDescriptor function;
        function.name = "cold_scan";
        function.language = kNativeLanguage;
        function.parameters.push_back({"", type_oid::kBytea});
        function.result = type_oid::kRecord;
        function.returns_set = true;
        function.volatility = 's';
        return std::make_shared<Routine>(std::move(function));
    }();
    return *routine;
}

}  // namespace aerolith
