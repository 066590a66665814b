#include "api/graphql/sql/pagination.h"

#include <algorithm>
#include <boost/crc.hpp>
#include <charconv>

#include "api/core/json.h"
#include "security/base64.h"

namespace aerolith::api::graphql {
namespace {

constexpr std::size_t kMaxSortKeys = 32;

Error invalid_argument_value(const Value& argument, std::string_view problem) {
    return error(SqlState::kInvalidParameterValue, "Argument \"{}\" {}.", argument.name, problem)
        .at(argument.position);
}

Result<std::vector<SortKey>> sort_keys(const SelectedField& selected) {
    const Field& field = *selected.field;
    std::vector<SortKey> keys;
    const auto add = [&](SortKey key) {
        if (std::ranges::count(keys, key.column, &SortKey::column) == 0) keys.push_back(key);
    };
    const Value* order = selected.arguments.non_null("orderBy");
    if (const Field* argument = field.arguments->find("orderBy");
        order && !argument->is_parameter) {
        if (order->items.size() > kMaxSortKeys)
            return invalid_argument_value(*order,
                                          fmt::format("has more than {} elements", kMaxSortKeys));
        for (const Value& item : order->items) {
            // The fields of an input object have no order.
            if (item.items.size() != 1 || item.items[0].is_null())
                return invalid_argument_value(*order, "needs exactly one column in each element");
            const std::string& direction = item.items[0].text;
            add({argument->type.named->find(item.items[0].name)->column,
                 direction.starts_with("DESC"),
                 direction == "DESC" || direction == "ASC_NULLS_FIRST"});
        }
    }
    // Ties are broken in the direction of the last key, so that one index scan can produce the order.
    const bool is_descending = !keys.empty() && keys.back().is_descending;
    if (field.key) {
        for (const schema::Column* column : *field.key) add({column, is_descending, is_descending});
    } else if (!field.function || !keys.empty()) {
        for (const schema::Column& column : field.table->columns)
            if (column.can_select && column.type->is_ordered)
                add({&column, is_descending, is_descending});
    }
    return keys;
}

std::string order_fingerprint(const schema::Table& table, const Page& page) {
    std::string text = fmt::format("{} {}", table.name, page.is_keyset);
    for (const SortKey& key : page.order)
        text += fmt::format(",{} {} {}", key.column->name, key.is_descending, key.has_nulls_first);
    boost::crc_32_type checksum;
    checksum.process_bytes(text.data(), text.size());
    return fmt::to_string(checksum.checksum());
}

Error invalid_cursor(const Value& argument) {
    return invalid_argument_value(argument, "is not a cursor of this table and ordering");
}

Result<std::vector<Value>> decode_cursor(const Page& page, const Value* argument) {
    std::vector<Value> keys;
    if (!argument) return keys;
    const Result<Json> json = parse_request_json(base64_decode(argument->text).value_or(""));
    const std::size_t count = page.is_keyset ? page.order.size() : 1;
    if (!json.ok() || json->items.size() != count + 1 || json->items[0].text != page.fingerprint)
        return invalid_cursor(*argument);
    for (const Json& key : std::span(json->items).subspan(1)) {
        if (key.kind != JsonKind::kNull && key.kind != JsonKind::kString)
            return invalid_cursor(*argument);
        TRY(check_request_text(key.text));
        keys.push_back(
            {key.kind == JsonKind::kNull ? Value::Kind::kNull : Value::Kind::kString, key.text});
    }
    return keys;
}

SortKey directed(SortKey key, bool is_reversed) {
    return {key.column, key.is_descending != is_reversed, key.has_nulls_first != is_reversed};
}

/// Returns whether the role can name operators < and > that agree with ORDER BY.
bool has_order_operators(const schema::DataType& type) {
    if (type.is_from_extension && !type.can_use_schema) return false;
    constexpr std::string_view kWithout[] = {"aclitem", "cid", "hstore", "refcursor", "xid"};
    return std::ranges::count(kWithout, std::string_view(type.name)) == 0;
}

/// Returns the condition for the rows whose key sorts after `value`, or equals it if `is_inclusive`.
Sql sorts_after(const SortKey& key, const Value& value, bool is_inclusive, RowScope& rows) {
    const Sql column = rows.column(*key.column);
    if (value.is_null()) {
        if (key.has_nulls_first == is_inclusive) return is_inclusive ? Sql("true") : Sql("false");
        return null_test(*key.column, column, is_inclusive);
    }
    Sql symbol = key.is_descending ? Sql("<") : Sql(">");
    if (is_inclusive) symbol.add("=");
    // Arrays compare in the sort order of their elements, but cannot bound an index scan.
    Sql bound = has_order_operators(*key.column->type->underlying)
                    ? compose("{}{}{}", column, operator_for(*key.column, symbol),
                              operand_for(*key.column, parameter_of(value)))
                    : compose("({} AND ARRAY[{}] {} {})", null_test(*key.column, column, false),
                              column, symbol, parameter_of({Value::Kind::kList, "", {value}}));
    if (key.has_nulls_first || key.column->not_null) return bound;
    return compose("({} OR {})", bound, null_test(*key.column, column, true));
}

}  // namespace

Result<std::uint64_t> page_size(const Value* argument) {
    if (!argument) return Page::kDefaultSize;
    const int count = std::stoi(argument->text);
    if (count < 0) return invalid_argument_value(*argument, "cannot be negative");
    return static_cast<std::uint64_t>(count);
}

Result<Page> page_of(const SelectedField& selected) {
    const Value& arguments = selected.arguments;
    Page page;
    page.is_keyset = selected.field->key != nullptr;
    // Without a key, "last" and "before" can only be parameters of a function.
    const Value* first = arguments.non_null("first");
    const Value* last = page.is_keyset ? arguments.non_null("last") : nullptr;
    const Value* after = arguments.non_null("after");
    const Value* before = page.is_keyset ? arguments.non_null("before") : nullptr;
    if (first && last) return invalid_argument_value(*last, "cannot be combined with \"first\"");
    page.is_backward = last || (before && !first && !after);
    page.size = TRY(page_size(last ? last : first));
    if (const Value* offset = arguments.non_null("offset")) page.offset = TRY(page_size(offset));
    page.order = TRY(sort_keys(selected));
    page.fingerprint = order_fingerprint(*selected.field->table, page);
    page.after = TRY(decode_cursor(page, after));
    page.before = TRY(decode_cursor(page, before));
    if (after && !page.is_keyset) {
        const std::string& text = page.after[0].text;
        std::uint32_t position = 0;
        if (std::from_chars(text.data(), text.data() + text.size(), position).ec != std::errc())
            return invalid_cursor(*after);
        page.offset += position;
        page.after.clear();
    }
    return page;
}

Sql order_clause(const Page& page, RowScope& rows) {
    Sql list;
    for (const SortKey& each : page.order) {
        const SortKey key = directed(each, page.is_backward);
        list.separate(", ").add(rows.column(*key.column));
        if (key.is_descending) list.add(" DESC");
        if (key.has_nulls_first != key.is_descending)
            list.add(key.has_nulls_first ? Sql(" NULLS FIRST") : Sql(" NULLS LAST"));
    }
    return clause(" ORDER BY ", list);
}

Sql cursor_condition(const Page& page, bool is_before, RowScope& rows) {
    const std::vector<Value>& values = is_before ? page.before : page.after;
    // The form is a >= $1 AND (a > $1 OR b > $2), whose first conjunct bounds an index scan.
    Sql condition;
    for (std::size_t i = values.size(); i-- > 0;) {
        const SortKey key = directed(page.order[i], is_before);
        const Sql beyond = sorts_after(key, values[i], false, rows);
        condition = condition.empty()
                        ? beyond
                        : compose("{} AND ({} OR {})", sorts_after(key, values[i], true, rows),
                                  beyond, condition);
    }
    return condition;
}

std::string encode_cursor(const Page& page, std::span<const std::optional<std::string_view>> keys) {
    std::string json = '[' + page.fingerprint;
    for (const auto& key : keys) {
        json += key ? "," : ",null";
        if (key) append_json_string(*key, json);
    }
    return base64_encode(json + ']');
}

}  // namespace aerolith::api::graphql
