#include "executor/vectors/vector_space.h"

#include <charconv>

#include "catalog/extension_points.h"
#include "catalog/operator_classes/operator_class.h"
#include "executor/rows/entry_value.h"
#include "executor/rows/index_writer.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

const VectorDistance& distance_named(std::string_view operator_class) {
    const auto classes = extension_operator_classes();
    const auto found = std::ranges::find(classes, operator_class, &OperatorClass::name);
    ASSERT(found != classes.end() && (*found)->distance);
    return *(*found)->distance;
}

}  // namespace

void encode_vector_entry(const TableFormat& format, const IndexDescriptor& index,
                         const IndexedRow& row, const std::vector<Value>& computed,
                         IndexEntry& entry) {
    const std::int16_t number = index.columns[0].number;
    RowValue value{true};
    if (number != 0)
        value = format.stored_column(row.rows, number, row.row);
    else if (!computed[0].is_null())
        value = {false, computed[0].as<std::string_view>()};
    const std::string_view suffix = row.key.substr(sizeof(IndexId));
    entry.key.clear();
    begin_index_key(format.table(), index, entry.key);
    entry.key.append(suffix);
    EntryValue::encode(suffix, false, true, entry.value);
    EntryValue::append_column(0, value, entry.value);
}

std::uint32_t integer_option(const IndexDescriptor& index, std::string_view name,
                             std::uint32_t otherwise) {
    for (const std::string_view option : index.options)
        if (option.substr(0, option.find('=')) == name)
            std::from_chars(&option[name.size()] + 1, option.data() + option.size(), otherwise);
    return otherwise;
}

VectorSpace VectorSpace::of(const IndexDescriptor& index) {
    const IndexColumn& column = index.columns[0];
    const OperatorClass* used = find_extension_class(column, index.method);
    ASSERT(used);
    const GraphOptions standard;
    return {KeySpan::of_prefix(index_prefix(index.storage)),
            std::string(used->name),
            static_cast<std::uint32_t>(base_type(column.type).typmod),
            {integer_option(index, "m", standard.m),
             integer_option(index, "ef_construction", standard.ef_construction)}};
}

VectorCoder::VectorCoder(const VectorSpace& space)
    : distance_(distance_named(space.operator_class)), dimensions_(space.dimensions) {}

std::optional<std::string_view> VectorCoder::of_value(std::string_view value) {
    if (!distance_.encode(value, dimensions_, code_)) return std::nullopt;
    return code_;
}

Result<std::optional<std::string_view>> VectorCoder::of_entry(std::string_view key,
                                                              std::string_view value) {
    std::string_view columns = TRY(EntryValue::decode(key, value)).columns;
    const RowValue stored = TRY(EntryValue::take_column(columns)).second;
    return stored.is_null ? std::optional<std::string_view>() : of_value(stored.bytes);
}

void NearEntries::merge(NearEntries other, std::size_t count) {
    const auto own = std::ssize(entries);
    std::ranges::move(other.entries, std::back_inserter(entries));
    std::ranges::inplace_merge(entries, entries.begin() + own, {}, &NearEntry::distance);
    if (entries.size() > count) entries.resize(count);
    searched += other.searched;
    used_graph |= other.used_graph;
}

}  // namespace aerolith
