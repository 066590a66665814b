#include "planner/physical/explain_format.h"

#include "types/json/jsonb.h"

namespace aerolith {
namespace {

using Lines = std::vector<std::string>;

double per_loop(double total, const Measured& measured) {
    return measured.loops ? total / static_cast<double>(measured.loops) : 0;
}

std::string measurement(const Measured& measured, bool timing) {
    if (measured.loops == 0) return " (never executed)";
    const std::string time = fmt::format("time={:.3f}..{:.3f} ", measured.first_row_time,
                                         per_loop(measured.time, measured));
    return fmt::format(" (actual {}rows={:.2f} loops={})", timing ? time : "",
                       per_loop(static_cast<double>(measured.rows), measured), measured.loops);
}

/// Returns an empty string if all counts are 0.
std::string buffers_text(const ExplainedBuffers& buffers) {
    const auto count = [](std::string_view name, std::uint64_t blocks) {
        return blocks > 0 ? fmt::format(" {}={}", name, blocks) : "";
    };
    const std::string shared = count("shared read", buffers.read),
                      temporary = count("read", buffers.temporary_read) +
                                  count("written", buffers.temporary_written);
    return temporary.empty() ? shared : shared + (shared.empty() ? "" : ",") + " temp" + temporary;
}

void add_lines(const ExplainedNode& node, const ExplainOutput& output, std::size_t margin,
               Lines& lines) {
    std::string head =
        margin == 0 ? node.title : std::string(margin - 4, ' ') + "->  " + node.title;
    if (output.costs)
        head += fmt::format("  (cost={:.2f}..{:.2f} rows={:.0f} width={:.0f})", node.startup_cost,
                            node.cost, node.rows, node.width);
    lines.push_back(node.measured ? head + measurement(*node.measured, output.timing) : head);
    const std::string indent(margin + 2, ' ');
    for (const auto& [name, value] : node.details) {
        std::string text = value.kind == JsonKind::kTrue ? "true" : value.text;
        for (const JsonTree& item : value.items) text += (text.empty() ? "" : ", ") + item.text;
        lines.push_back(fmt::format("{}{}: {}", indent, name, text));
    }
    for (const std::string& note : node.notes) lines.push_back(indent + note);
    if (const std::string buffers =
            margin == 0 && output.buffers ? buffers_text(*output.buffers) : "";
        !buffers.empty())
        lines.push_back(indent + "Buffers:" + buffers);
    for (const ExplainedNode& child : node.children) {
        if (!child.subplan.empty()) lines.push_back(indent + child.subplan);
        add_lines(child, output, margin + (child.subplan.empty() ? 6 : 8), lines);
    }
}

void add_number(JsonTree& object, std::string name, double value, int digits) {
    object.members.emplace_back(std::move(name),
                                JsonTree::number(fmt::format("{:.{}f}", value, digits)));
}

void add_note(std::string_view note, JsonTree& object) {
    while (!note.empty()) {
        const std::string_view part = note.substr(0, note.find("  "));
        note.remove_prefix(std::min(note.size(), part.size() + 2));
        const std::size_t colon = std::min(part.find(": "), part.size());
        const std::string value(part.substr(std::min(part.size(), colon + 2)));
        const bool is_number =
            !value.empty() && value.find_first_not_of("0123456789") == value.npos;
        object.members.emplace_back(std::string(part.substr(0, colon)),
                                    is_number ? JsonTree::number(value) : JsonTree::string(value));
    }
}

void add_buffers(const ExplainedBuffers& buffers, JsonTree& object) {
    for (const auto& [name, blocks] : {std::pair("Shared Read Blocks", buffers.read),
                                       std::pair("Temp Read Blocks", buffers.temporary_read),
                                       std::pair("Temp Written Blocks", buffers.temporary_written)})
        add_number(object, name, static_cast<double>(blocks), 0);
}

JsonTree tree_of(const ExplainedNode& node, const ExplainOutput& output, bool is_top = false) {
    JsonTree tree = JsonTree::object();
    tree.members = node.identity;
    if (!node.subplan.empty())
        tree.members.insert(tree.members.begin() + 1,
                            {{"Parent Relationship", JsonTree::string("SubPlan")},
                             {"Subplan Name", JsonTree::string(node.subplan)}});
    if (output.costs) {
        add_number(tree, "Startup Cost", node.startup_cost, 2);
        add_number(tree, "Total Cost", node.cost, 2);
        add_number(tree, "Plan Rows", node.rows, 0);
        add_number(tree, "Plan Width", node.width, 0);
    }
    if (const std::optional<Measured>& measured = node.measured) {
        if (output.timing) {
            add_number(tree, "Actual Startup Time", measured->first_row_time, 3);
            add_number(tree, "Actual Total Time", per_loop(measured->time, *measured), 3);
        }
        add_number(tree, "Actual Rows", per_loop(static_cast<double>(measured->rows), *measured),
                   2);
        add_number(tree, "Actual Loops", static_cast<double>(measured->loops), 0);
    }
    tree.members.insert(tree.members.end(), node.details.begin(), node.details.end());
    for (const std::string& note : node.notes) add_note(note, tree);
    if (is_top && output.buffers) add_buffers(*output.buffers, tree);
    if (output.wal)
        for (const char* name : {"WAL Records", "WAL FPI", "WAL Bytes"})
            add_number(tree, name, 0, 0);
    if (node.children.empty()) return tree;
    JsonTree& plans = tree.members.emplace_back("Plans", JsonTree::array()).second;
    for (const ExplainedNode& child : node.children) plans.items.push_back(tree_of(child, output));
    return tree;
}

std::string scalar_text(const JsonTree& value) {
    if (value.kind == JsonKind::kNumber) return value.text;
    if (value.kind != JsonKind::kString) return value.kind == JsonKind::kTrue ? "true" : "false";
    std::string quoted;
    append_json_string(value.text, quoted);
    return quoted;
}

void write_json(const JsonTree& value, const std::string& indent, std::string& out) {
    if (value.is_scalar()) {
        out += scalar_text(value);
        return;
    }
    const bool is_object = value.kind == JsonKind::kObject;
    const bool is_flat = !is_object && std::ranges::all_of(value.items, &JsonTree::is_scalar);
    const std::string inner = indent + "  ";
    out += is_object ? '{' : '[';
    for (std::size_t i = 0; i < value.items.size() + value.members.size(); ++i) {
        if (i > 0) out += is_flat ? ", " : ",";
        if (!is_flat) out += "\n" + inner;
        if (is_object) out += scalar_text(JsonTree::string(value.members[i].first)) + ": ";
        write_json(is_object ? value.members[i].second : value.items[i], inner, out);
    }
    if (!is_flat) out += "\n" + indent;
    out += is_object ? '}' : ']';
}

/// `is_item` means that the value is a list item, whose first line has already been started.
void write_yaml(const JsonTree& value, const std::string& indent, bool is_item, std::string& out) {
    if (value.is_scalar()) out += scalar_text(value);
    for (const JsonTree& item : value.items) {
        out += (out.empty() ? "" : "\n") + indent + "- ";
        write_yaml(item, indent + "  ", true, out);
    }
    for (const auto& [name, member] : value.members) {
        if (!std::exchange(is_item, false)) out += "\n" + indent;
        out += name + ": ";
        write_yaml(member, indent + "  ", false, out);
    }
}

void write_xml(std::string tag, const JsonTree& value, const std::string& indent,
               std::string& out) {
    std::ranges::replace(tag, ' ', '-');
    out += fmt::format("{}<{}>", indent, tag);
    for (char c : value.kind == JsonKind::kString ? value.text
                  : value.is_scalar()             ? scalar_text(value)
                                                  : "\n")
        out += c == '<' ? "&lt;" : c == '>' ? "&gt;" : c == '&' ? "&amp;" : std::string(1, c);
    for (const JsonTree& item : value.items)
        write_xml(item.is_scalar() ? "Item" : "Plan", item, indent + "  ", out);
    for (const auto& [name, member] : value.members) write_xml(name, member, indent + "  ", out);
    out += fmt::format("{}</{}>\n", value.is_scalar() ? "" : indent, tag);
}

std::uint64_t kilobytes_of(std::uint64_t bytes) {
    return (bytes + 1023) / 1024;
}

void add_summary_lines(const ExplainOutput& output, Lines& lines) {
    if (output.settings && !output.settings->empty()) {
        std::string text;
        for (const auto& [name, value] : *output.settings)
            text += fmt::format("{}{} = '{}'", text.empty() ? "" : ", ", name, value);
        lines.push_back("Settings: " + text);
    }
    if (output.planning_bytes) {
        lines.emplace_back("Planning:");
        lines.push_back(fmt::format("  Memory: used={0}kB  allocated={0}kB",
                                    kilobytes_of(*output.planning_bytes)));
    }
    if (output.planning_time)
        lines.push_back(fmt::format("Planning Time: {:.3f} ms", *output.planning_time));
    if (const auto& rows = output.serialization)
        lines.push_back(
            fmt::format("Serialization: {}output={}kB  format={}",
                        output.timing ? fmt::format("time={:.3f} ms  ", rows->time) : "",
                        kilobytes_of(rows->bytes), rows->is_binary ? "binary" : "text"));
    if (output.execution_time && output.round_trips > 0)
        lines.push_back(fmt::format("Round Trips: {}", output.round_trips));
    if (output.execution_time)
        lines.push_back(fmt::format("Execution Time: {:.3f} ms", *output.execution_time));
}

void add_summary(const ExplainOutput& output, JsonTree& query) {
    const auto group = [&](const char* name) -> JsonTree& {
        return query.members.emplace_back(name, JsonTree::object()).second;
    };
    if (output.settings) {
        JsonTree& settings = group("Settings");
        for (const auto& [name, value] : *output.settings)
            settings.members.emplace_back(name, JsonTree::string(value));
    }
    if (output.planning_bytes) {
        JsonTree& planning = group("Planning");
        for (const char* name : {"Memory Used", "Memory Allocated"})
            add_number(planning, name, static_cast<double>(kilobytes_of(*output.planning_bytes)),
                       0);
    }
    if (output.planning_time) add_number(query, "Planning Time", *output.planning_time, 3);
    if (const auto& rows = output.serialization) {
        JsonTree& tree = group("Serialization");
        if (output.timing) add_number(tree, "Time", rows->time, 3);
        add_number(tree, "Output Volume", static_cast<double>(kilobytes_of(rows->bytes)), 0);
        tree.members.emplace_back("Format", JsonTree::string(rows->is_binary ? "binary" : "text"));
    }
    if (output.execution_time && output.round_trips > 0)
        add_number(query, "Round Trips", static_cast<double>(output.round_trips), 0);
    if (output.execution_time) add_number(query, "Execution Time", *output.execution_time, 3);
}

}  // namespace

Lines format_plan(const ExplainedNode& plan, const ExplainOutput& output) {
    if (output.format == ExplainFormat::kText) {
        Lines lines;
        add_lines(plan, output, 0, lines);
        add_summary_lines(output, lines);
        return lines;
    }
    JsonTree query = JsonTree::object();
    query.members.emplace_back("Plan", tree_of(plan, output, true));
    add_summary(output, query);
    std::string text;
    if (output.format == ExplainFormat::kXml) {
        write_xml("Query", query, "  ", text);
        return {"<explain xmlns=\"http://www.postgresql.org/2009/explain\">\n" + text +
                "</explain>"};
    }
    JsonTree queries = JsonTree::array();
    queries.items.push_back(std::move(query));
    if (output.format == ExplainFormat::kJson)
        write_json(queries, "", text);
    else
        write_yaml(queries, "", false, text);
    return {std::move(text)};
}

}  // namespace aerolith
