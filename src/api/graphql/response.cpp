#include "api/graphql/response.h"

#include <algorithm>

#include "api/live/watch.h"
#include "types/json/json_writer.h"
#include "types/text/utf8.h"

namespace aerolith::api::graphql {

std::string error_entry(const Error& error, std::string_view document, std::string_view path) {
    const Diagnostic& diagnostic = error.diagnostic();
    JsonWriter json;
    json.open('{').member("message", diagnostic.message);
    if (diagnostic.position >= 0 && !document.empty()) {
        const std::string_view before =
            document.substr(0, static_cast<std::size_t>(diagnostic.position));
        const std::size_t column = count_characters(before.substr(before.rfind('\n') + 1)) + 1;
        json.open('[', "locations").open('{').member("line", std::ranges::count(before, '\n') + 1);
        json.member("column", column).close('}').close(']');
    }
    json.open('{', "extensions").member("code", code_of(diagnostic));
    if (!diagnostic.detail.empty()) json.member("details", diagnostic.detail);
    if (!diagnostic.hint.empty()) json.member("hint", diagnostic.hint);
    return fmt::format("{}{}{}}}", json.close('}').take(), path.empty() ? "" : R"(,"path":)", path);
}

struct ResponseWriter::PageRows {
    const ConnectionLayout& layout;
    Nodes rows;
    bool has_rows_ahead = false, has_rows_behind = false;
};

ResponseWriter::Nodes ResponseWriter::elements(Node array) const {
    Nodes found;
    for (Node node = array + 1; node < tape_->nodes[array].end; node = tape_->nodes[node].end)
        found.push_back(node);
    return found;
}

ResponseWriter::Nodes ResponseWriter::slots(Node tuple) const {
    Nodes found = elements(tuple);
    if (found.size() > kTupleWidth) {
        const Nodes others = slots(found.back());
        found.pop_back();
        for (const Node node : others) found.push_back(node);
    }
    return found;
}

bool ResponseWriter::raw(std::string_view json) {
    out_ += json;
    return true;
}

bool ResponseWriter::quoted(std::string_view text) {
    append_json_string(text, out_);
    return true;
}

bool ResponseWriter::field_error(const Error& error) {
    constexpr std::size_t kMaxErrors = 100;
    last_error_ = error.clone();
    if (errors_.size() == kMaxErrors) return false;
    JsonWriter path;
    path.open('[');
    for (const PathStep& each : path_)
        each.key.empty() ? path.member({}, each.index) : path.member({}, each.key);
    errors_.push_back(error_entry(error, {}, path.close(']').take()));
    other_bytes_ += errors_.back().size();
    return false;
}

template <class Write>
bool ResponseWriter::step(PathStep where, bool is_non_null, Write write) {
    const std::size_t start = out_.size();
    path_.push_back(where);
    const bool is_complete = write();
    path_.pop_back();
    if (out_.size() + other_bytes_ > kMaxBytes)
        failure_ = error(SqlState::kProgramLimitExceeded, "The response is larger than {} MB.",
                         kMaxBytes >> 20);
    if (!failure_.ok()) return false;
    if (is_complete || is_non_null) return is_complete;
    other_bytes_ += out_.size() - start;
    out_.resize(start);
    return raw("null");
}

template <class Write>
bool ResponseWriter::members(std::span<const SelectedField> fields, const NamedType& type,
                             Write write) {
    for (const SelectedField& member : fields) {
        if (out_.back() != '{') out_ += ',';
        out_ += '"';
        out_.append(member.key).append("\":");
        const auto write_member = [&] {
            return member.field->source == Source::kTypeName ? quoted(type.name) : write(member);
        };
        if (!step({member.key}, member.field->type.is_non_null(), write_member)) return false;
    }
    return true;
}

template <class Write>
bool ResponseWriter::object(const SelectedField& selected, Write write) {
    return raw("{") && members(selected.children, *selected.field->type.named, write) && raw("}");
}

template <class Write>
bool ResponseWriter::list(std::size_t count, bool is_non_null, Write write) {
    out_ += '[';
    for (std::size_t i = 0; i < count; ++i) {
        if (i > 0) out_ += ',';
        if (!step({{}, i}, is_non_null, [&] { return write(i); })) return false;
    }
    return raw("]");
}

bool ResponseWriter::leaf(const NamedType& type, Node node) {
    using Format = NamedType::Format;
    const JsonTape::Node& found = tape_->nodes[node];
    if (found.kind == JsonKind::kTrue) return raw("true");
    if (found.kind == JsonKind::kFalse) return raw("false");
    if (found.kind == JsonKind::kNumber) return raw(found.text());
    if (found.kind == JsonKind::kString && type.format != Format::kFloat)
        return type.format == Format::kJson ? raw(found.text()) : quoted(found.text());
    return field_error(error(SqlState::kDataException, "{} cannot represent {}.", type.name,
                             found.kind == JsonKind::kString ? found.text() : "a nested value"));
}

bool ResponseWriter::value(const SelectedField& selected, std::string_view wrappers, Node node) {
    const NamedType& type = *selected.field->type.named;
    const bool is_non_null = wrappers.starts_with('!');
    if (tape_->nodes[node].kind == JsonKind::kNull) {
        if (!is_non_null) return raw("null");
        return field_error(error(SqlState::kNullValueNotAllowed,
                                 "Cannot return null for non-nullable field \"{}\".",
                                 selected.field->name));
    }
    if (is_non_null) wrappers.remove_prefix(1);
    if (!wrappers.empty()) {
        wrappers.remove_prefix(1);
        const Nodes items = elements(node);
        return list(items.size(), wrappers.starts_with('!'),
                    [&](std::size_t i) { return value(selected, wrappers, items[i]); });
    }
    if (type.kind != NamedType::Kind::kObject) return leaf(type, node);
    if (type.is_connection) return connection(selected, node);
    const Nodes tuple = slots(node);
    return object(selected, [&](const SelectedField& member) {
        return value(member, member.field->type.wrappers, tuple.at(plan_.slots[member.id]));
    });
}

bool ResponseWriter::cursor(const PageRows& page, std::size_t index) {
    const Page& arguments = page.layout.page;
    const std::string position = fmt::to_string(arguments.offset + index + 1);
    std::vector<std::optional<std::string_view>> keys;
    if (!arguments.is_keyset) keys.emplace_back(position);
    const Nodes tuple = slots(page.rows[index]);
    for (std::size_t slot = page.layout.key_slot; slot < tuple.size(); ++slot) {
        const JsonTape::Node& key = tape_->nodes[tuple[slot]];
        keys.push_back(key.kind == JsonKind::kString ? std::optional(key.text()) : std::nullopt);
    }
    return quoted(encode_cursor(arguments, keys));
}

bool ResponseWriter::page_info(std::string_view name, const PageRows& page) {
    if (name == "startCursor" || name == "endCursor")
        return page.rows.empty() ? raw("null")
                                 : cursor(page, name == "startCursor" ? 0 : page.rows.size() - 1);
    const bool is_ahead = (name == "hasNextPage") != page.layout.page.is_backward;
    return raw((is_ahead ? page.has_rows_ahead : page.has_rows_behind) ? "true" : "false");
}

bool ResponseWriter::connection(const SelectedField& selected, Node node) {
    const ConnectionLayout& layout = plan_.connections.at(selected.id);
    const Nodes parts = elements(node);
    PageRows page{layout, elements(parts[0])};
    page.has_rows_ahead = page.rows.size() > layout.page.size;
    page.has_rows_behind =
        layout.page.offset > 0 || tape_->nodes[parts[layout.behind_slot]].kind == JsonKind::kTrue;
    if (page.has_rows_ahead) page.rows.pop_back();
    if (layout.page.is_backward) std::reverse(page.rows.begin(), page.rows.end());
    return object(selected, [&](const SelectedField& member) {
        const std::string_view name = member.field->name;
        if (name == "totalCount") return value(member, {}, parts[layout.count_slot]);
        if (name == "pageInfo")
            return object(member, [&](const SelectedField& part) {
                return page_info(part.field->name, page);
            });
        return list(page.rows.size(), true, [&](std::size_t i) {
            if (name == "nodes") return value(member, {}, page.rows[i]);
            return object(member, [&](const SelectedField& part) {
                return part.field->name == "node" ? value(part, {}, page.rows[i]) : cursor(page, i);
            });
        });
    });
}

bool ResponseWriter::root_field(const SelectedField& selected, const Nodes& tuple,
                                std::uint64_t affected) {
    const Field& field = *selected.field;
    if (field.source == Source::kIntrospection) {
        if (!introspection_) introspection_.emplace(plan_.schema->types, out_);
        failure_ = introspection_->write(selected);
        return true;
    }
    if (plan_.kind == OperationKind::kQuery || field.function)
        return value(selected, field.type.wrappers, tuple.at(plan_.slots[selected.id]));
    return object(selected, [&](const SelectedField& member) {
        return member.field->name == "records"
                   ? value(member, member.field->type.wrappers, tuple.at(0))
                   : raw(fmt::to_string(affected));
    });
}

Status ResponseWriter::add(std::span<const SelectedField> fields, std::string_view tuple,
                           std::uint64_t affected) {
    TRY(read_json_tape(tuple, JsonNumbers::kAsWritten, tape_.emplace()));
    const Nodes values = slots(0);
    has_data_ &= members(
        fields, *plan_.schema->types.find_root(plan_.kind),
        [&](const SelectedField& selected) { return root_field(selected, values, affected); });
    return std::exchange(failure_, {});
}

Status ResponseWriter::add(const live::WatchEvent& event) {
    const std::string rows = fmt::format("[{},{}]", event.row.empty() ? "null" : event.row,
                                         event.old_row.empty() ? "null" : event.old_row);
    TRY(read_json_tape(rows, JsonNumbers::kAsWritten, tape_.emplace()));
    const Nodes versions = elements(0);
    members(plan_.fields, *plan_.schema->types.find_root(plan_.kind),
            [&](const SelectedField& change) {
                return object(change, [&](const SelectedField& member) {
                    const std::string_view name = member.field->name;
                    if (name == "kind") return quoted(live::name_of(event.kind));
                    if (name == "cursor") return quoted(event.resume);
                    return value(member, {}, versions[name == "record" ? 0 : 1]);
                });
            });
    return std::exchange(failure_, {});
}

std::string ResponseWriter::finish() {
    out_ += '}';
    if (!has_data_) out_ = R"({"data":null)";
    if (!errors_.empty()) out_ += fmt::format(R"(,"errors":[{}])", fmt::join(errors_, ","));
    out_ += '}';
    return std::move(out_);
}

}  // namespace aerolith::api::graphql
