#include "types/json/json_tape.h"

#include <unordered_set>

#include "common/stop_point.h"
#include "types/json/jsonb.h"

namespace aerolith {
namespace {

void grow_tree(const JsonTape& tape, std::uint32_t at, JsonTree& tree) {
    const JsonTape::Node& node = tape.nodes[at];
    tree.kind = node.kind;
    if (tree.is_scalar()) tree.text = node.text();
    for (++at; at < node.end; at = tape.nodes[at].end) {
        if (node.kind == JsonKind::kArray) {
            grow_tree(tape, at, tree.items.emplace_back());
            continue;
        }
        tree.members.emplace_back(std::string(tape.nodes[at++].text()), JsonTree());
        grow_tree(tape, at, tree.members.back().second);
    }
}

/// Encodes a tape as jsonb into a buffer that must be large enough. Each function returns the end of its output.
class TapeEncoder {
  public:
    explicit TapeEncoder(const JsonTape& tape) : nodes_(tape.nodes.data()) {}

    char* value(std::uint32_t at, char* out) {
        work_.add();
        const JsonTape::Node& node = nodes_[at];
        *out++ = static_cast<char>(node.kind);
        if (node.kind == JsonKind::kArray) return array(at, out);
        if (node.kind == JsonKind::kObject) return object(at, out);
        return std::copy_n(node.data, node.size, out);
    }

  private:
    static void put(char*& at, std::ptrdiff_t number) {
        store_little(at, static_cast<std::uint32_t>(number));
        at += sizeof(std::uint32_t);
    }
    char* array(std::uint32_t at, char* ends) {
        const JsonTape::Node& node = nodes_[at];
        put(ends, node.size);
        char* const start = ends + std::size_t{node.size} * 4;
        char* out = start;
        for (++at; at < node.end; at = nodes_[at].end) put(ends, (out = value(at, out)) - start);
        return out;
    }
    char* object(std::uint32_t at, char* ends) {
        const std::size_t first = keys_.size();
        push_keys(at);
        const std::size_t last = keys_.size();
        put(ends, static_cast<std::ptrdiff_t>(last - first));
        char* const start = ends + (last - first) * 8;
        char* out = start;
        for (std::size_t i = first; i < last; ++i) {
            out = std::copy_n(nodes_[keys_[i]].data, nodes_[keys_[i]].size, out);
            put(ends, out - start);
        }
        for (std::size_t i = first; i < last; ++i)
            put(ends, (out = value(keys_[i] + 1, out)) - start);
        keys_.resize(first);
        return out;
    }
    /// Appends the object's keys to `keys_` in jsonb order. Of duplicate keys, only the last is kept.
    [[gnu::noinline]] void push_keys(std::uint32_t object) {
        const auto first = static_cast<std::ptrdiff_t>(keys_.size());
        for (std::uint32_t at = object + 1; at < nodes_[object].end; at = nodes_[at + 1].end)
            keys_.push_back(at);
        auto order = [&](std::uint32_t a, std::uint32_t b) {
            work_.add(1 + nodes_[a].text().size());
            return compare_jsonb_keys(nodes_[a].text(), nodes_[b].text());
        };
        std::sort(keys_.begin() + first, keys_.end(), [&](std::uint32_t a, std::uint32_t b) {
            const int by_text = order(a, b);
            return by_text ? by_text < 0 : a > b;
        });
        keys_.erase(std::unique(keys_.begin() + first, keys_.end(), std::not_fn(order)),
                    keys_.end());
    }

    const JsonTape::Node* nodes_;
    WorkCounter work_;
    boost::container::small_vector<std::uint32_t, 64> keys_;  // keys of the objects being encoded
};

}  // namespace

Result<JsonTree> parse_json(std::string_view text) {
    JsonTape tape;
    TRY(read_json_tape(text, JsonNumbers::kAsNumeric, tape));
    JsonTree tree;
    grow_tree(tape, 0, tree);
    return tree;
}

Status parse_jsonb(std::string_view text, std::string& out) {
    JsonTape tape;
    TRY(read_json_tape(text, JsonNumbers::kAsNumeric, tape));
    constexpr std::size_t kMaxPerNode = 9;  // end offset, kind and count
    const std::size_t start = out.size(), most = tape.text_bytes + tape.nodes.size() * kMaxPerNode;
    if (most > INT32_MAX) return Error(SqlState::kProgramLimitExceeded, "jsonb value is too large");
    out.resize(start + most);
    out.resize(static_cast<std::size_t>(TapeEncoder(tape).value(0, &out[start]) - out.data()));
    return {};
}

bool has_duplicate_keys(const JsonTape& tape) {
    for (std::uint32_t object = 0; object < tape.nodes.size(); ++object) {
        if (tape.nodes[object].kind != JsonKind::kObject) continue;
        std::unordered_set<std::string_view> keys;
        for (auto at = object + 1; at < tape.nodes[object].end; at = tape.nodes[at + 1].end)
            if (!keys.insert(tape.nodes[at].text()).second) return true;
    }
    return false;
}

}  // namespace aerolith
