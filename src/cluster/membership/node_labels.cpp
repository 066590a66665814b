#include "cluster/membership/node_labels.h"

#include <algorithm>
#include <charconv>

#include "cluster/state/state_names.h"
#include "common/bytes.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

namespace {

constexpr std::size_t kMaxBytes = 63;

bool is_in_names(char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_' || c == '-' || c == '.';
}

bool is_in_values(char c) {
    return is_in_names(c) || (c >= 'A' && c <= 'Z') || c == ':' || c == '/';
}

std::string_view trimmed(std::string_view text) {
    const std::size_t first = std::min(text.find_first_not_of(' '), text.size());
    return text.substr(first, text.find_last_not_of(' ') + 1 - first);
}

}  // namespace

Status add_label(NodeLabels& labels, std::string_view name, std::string_view value) {
    const bool is_sound = !name.empty() && name.size() <= kMaxBytes && value.size() <= kMaxBytes &&
                          std::ranges::all_of(name, is_in_names) &&
                          std::ranges::all_of(value, is_in_values);
    if (!is_sound)
        return error(SqlState::kInvalidParameterValue, "invalid label \"{}={}\"", name, value)
            .detail(fmt::format("A name may contain lowercase letters, digits, \"_\", \"-\" and "
                                "\".\". A value may also contain uppercase letters, \":\" and "
                                "\"/\". Each is limited to {} characters.",
                                kMaxBytes));
    constexpr std::size_t kMaxLabels = 1000;
    if (labels.size() >= kMaxLabels)
        return error(SqlState::kProgramLimitExceeded, "cannot use more than {} labels", kMaxLabels);
    if (labels.emplace(name, value).second) return {};
    return error(SqlState::kInvalidParameterValue, "label \"{}\" is specified more than once",
                 name);
}

Result<NodeLabels> parse_labels(std::string_view text) {
    NodeLabels labels;
    if (trimmed(text).empty()) return labels;
    for (std::size_t at = 0, comma = 0; at <= text.size(); at = comma + 1) {
        comma = std::min(text.find(',', at), text.size());
        const std::string_view label = trimmed(text.substr(at, comma - at));
        const std::size_t equals = label.find('=');
        if (equals == label.npos)
            return error(SqlState::kInvalidParameterValue,
                         "invalid label \"{}\": expected name=value", label)
                .hint("Write labels as in \"region=eu,zone=a\".");
        TRY(add_label(labels, label.substr(0, equals), label.substr(equals + 1)));
    }
    return labels;
}

std::string to_string(const NodeLabels& labels) {
    std::string text;
    for (const auto& [name, value] : labels)
        text += fmt::format("{}{}={}", text.empty() ? "" : ",", name, value);
    return text;
}

std::string_view label_of(const NodeLabels& labels, std::string_view name) {
    const auto found = labels.find(name);
    return found == labels.end() ? std::string_view() : found->second;
}

RaftNode replaced_node(std::string_view labels) {
    const Result<NodeLabels> parsed = parse_labels(labels);
    const std::string_view text = parsed.ok() ? label_of(*parsed, kReplacesLabel) : "";
    RaftNode node = 0;
    std::from_chars(text.data(), text.data() + text.size(), node);
    return text == std::to_string(node) ? node : 0;
}

NodeLabels changed(NodeLabels labels, const NodeLabels& changes) {
    for (const auto& [name, value] : changes) labels[name] = value;
    std::erase_if(labels, [](const auto& label) { return label.second.empty(); });
    return labels;
}

bool has_labels(const NodeLabels& labels, const NodeLabels& wanted) {
    return std::ranges::all_of(
        wanted, [&](const auto& label) { return label_of(labels, label.first) == label.second; });
}

Result<LabelsOfNodes> read_labels(MvccStore& store) {
    LabelsOfNodes all;
    auto states = store.iterate_state(state_names::kLabelsPrefix);
    for (states->seek(state_names::kLabelsPrefix); states->valid(); states->next()) {
        const std::string_view name = states->key().substr(state_names::kLabelsPrefix.size());
        if (name.size() != 8)
            return Error(SqlState::kDataCorrupted, "stored node labels are corrupt");
        NodeLabels labels = TRY(parse_labels(states->value()));
        if (!labels.empty()) all[load_big<RaftNode>(name.data())] = std::move(labels);
    }
    TRY(states->status());
    return all;
}

}  // namespace aerolith
