#include "functions/json/path/compiled_path.h"

#include <list>

#include "functions/json/path/language.h"
#include "types/text/database_encoding.h"

namespace aerolith {
namespace {

constexpr std::size_t kMaxCached = 32;
constexpr std::size_t kMaxCachedPathBytes =
    256 * 1024;  // of the sources of all entries of a thread

std::string literal(JsonKind kind, std::string_view text = {}) {
    std::string bytes(1, static_cast<char>(kind));
    bytes += text;
    return bytes;
}

Result<PathStep> compile_step(JsonPathNode& node) {
    PathStep step{.kind = node.kind, .next = node.next, .left = node.left, .right = node.right};
    switch (node.kind) {
        case JsonPathKind::kNull:
            step.literal = literal(JsonKind::kNull);
            break;
        case JsonPathKind::kTrue:
            step.literal = literal(JsonKind::kTrue);
            break;
        case JsonPathKind::kFalse:
            step.literal = literal(JsonKind::kFalse);
            break;
        case JsonPathKind::kNumber:
            step.literal = literal(JsonKind::kNumber, node.text);
            break;
        case JsonPathKind::kString:
            step.literal = literal(JsonKind::kString, node.text);
            break;
        case JsonPathKind::kMethod:
            step.method = &path_method(node.text);
            break;
        case JsonPathKind::kLikeRegex:
            step.regex = TRY(Regex::compile(node.text, TRY(regex_options(node.right))));
            break;
        default:
            break;
    }
    step.text = std::move(node.text);
    return step;
}

bool is_plain(const PathStep& first, const std::vector<PathStep>& steps) {
    if (!first.literal.empty()) return first.next == 0;
    if (first.kind != JsonPathKind::kRoot && first.kind != JsonPathKind::kCurrent) return false;
    std::uint32_t at = first.next;
    while (at && steps[at].kind == JsonPathKind::kKey) at = steps[at].next;
    return at == 0;
}

bool is_test(const PathStep& step, const std::vector<PathStep>& steps) {
    using enum JsonPathKind;
    constexpr JsonPathKind kTests[] = {kEqual,   kNotEqual,     kLess,       kLessEqual,
                                       kGreater, kGreaterEqual, kStartsWith, kLikeRegex};
    auto is_constant = [&](std::uint32_t at) {
        return steps[at].is_plain && !steps[at].literal.empty();
    };
    return std::ranges::count(kTests, step.kind) > 0 && steps[step.left].is_plain &&
           !is_constant(step.left) && (step.kind == kLikeRegex || is_constant(step.right));
}

struct Cached {
    std::string bytes;
    std::int32_t encoding;  // affects like_regex
    std::shared_ptr<const CompiledPath> path;
};

}  // namespace

// Not inlined: a fiber may move to another thread between two calls, so the address of the cache must not be reused.
[[gnu::noinline]] Result<std::shared_ptr<const CompiledPath>> CompiledPath::of(
    std::string_view bytes) {
    thread_local std::list<Cached> cache;
    const std::int32_t encoding = database_encoding().number;
    for (auto entry = cache.begin(); entry != cache.end(); ++entry) {
        if (entry->bytes != bytes || entry->encoding != encoding) continue;
        if (entry != cache.begin()) cache.splice(cache.begin(), cache, entry);
        return cache.front().path;
    }
    JsonPathTree tree = decode_json_path(bytes);
    auto path = std::make_shared<CompiledPath>();
    path->lax = tree.lax;
    path->root = tree.root;
    for (JsonPathNode& node : tree.nodes) path->steps.push_back(TRY(compile_step(node)));
    for (PathStep& step : path->steps) step.is_plain = is_plain(step, path->steps);
    for (PathStep& step : path->steps) step.is_test = is_test(step, path->steps);
    cache.push_front({std::string(bytes), encoding, path});
    std::size_t cached_bytes = 0;
    for (const Cached& entry : cache) cached_bytes += entry.bytes.size();
    for (; cache.size() > kMaxCached || cached_bytes > kMaxCachedPathBytes; cache.pop_back())
        cached_bytes -= cache.back().bytes.size();
    return std::shared_ptr<const CompiledPath>(path);
}

}  // namespace aerolith
