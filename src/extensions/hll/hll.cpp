#include "extensions/hll/hll.h"

#include <bit>
#include <cmath>

#include "common/bytes.h"

namespace aerolith::hll {
namespace {

enum Kind : std::uint8_t { kUndefined, kEmpty, kExplicit, kSparse, kFull };
constexpr int kAutomaticCutoff = 63, kHeaderBytes = 3;

Error invalid_set(std::string message) {
    return Error(SqlState::kDataException, std::move(message));
}

/// Returns the number of `width` bits that begins at bit `at`, the most significant bit first.
std::uint32_t read_bits(std::string_view bytes, std::size_t at, int width) {
    std::uint32_t number = 0;
    for (; width > 0; --width, ++at)
        number = number << 1 | (static_cast<std::uint8_t>(bytes[at / 8]) >> (7 - at % 8) & 1);
    return number;
}

void append_bits(std::uint32_t number, int width, std::size_t& at, std::string& out) {
    for (; width > 0; ++at) {
        if (at % 8 == 0) out += '\0';
        out.back() = static_cast<char>(out.back() | (number >> --width & 1) << (7 - at % 8));
    }
}

Status read_hashes(std::string_view data, Set& set, Arena& arena) {
    if (data.size() % sizeof(std::int64_t) != 0)
        return invalid_set("inconsistently sized explicit multiset");
    if (data.size() > 128 << 10) return invalid_set("explicit multiset too large");
    auto* const hashes = static_cast<std::int64_t*>(arena.allocate(data.size()));
    for (std::size_t i = 0; i < data.size() / sizeof *hashes; ++i) {
        hashes[i] =
            static_cast<std::int64_t>(load_big<std::uint64_t>(data.data() + i * sizeof *hashes));
        if (i > 0 && hashes[i] <= hashes[i - 1])
            return invalid_set("duplicate or descending explicit elements");
    }
    set.sketch.data = reinterpret_cast<char*>(hashes);
    set.sketch.room = set.sketch.size = static_cast<std::uint32_t>(data.size());
    return {};
}

}  // namespace

Status Parameters::check() const {
    const auto invalid = [](const char* message) {
        return Error(SqlState::kInvalidParameterValue, message);
    };
    if (log2m < 0 || log2m > 17) return invalid("log2m modifier must be between 0 and 17");
    // The format cannot hold a width of 0.
    if (register_width < 1 || register_width > 7)
        return invalid("regwidth modifier must be between 1 and 7");
    if (explicit_threshold < -1 || explicit_threshold > 16383)
        return invalid("expthresh modifier must be between -1 and 16383");
    if (explicit_threshold > 0 &&
        !std::has_single_bit(static_cast<std::uint64_t>(explicit_threshold)))
        return invalid("expthresh modifier must be power of 2");
    return sparse == 0 || sparse == 1 ? Status() : invalid("sparseon modifier must be 0 or 1");
}

Status Parameters::check_same(const Parameters& source) const {
    const std::tuple<const char*, std::int64_t, std::int64_t> pairs[] = {
        {"register width", source.register_width, register_width},
        {"register count", 1 << source.log2m, 1 << log2m},
        {"explicit threshold", source.explicit_threshold, explicit_threshold},
        {"sparse enable", source.sparse, sparse}};
    for (const auto& [name, theirs, own] : pairs)
        if (theirs != own)
            return invalid_set(fmt::format("{} does not match: source uses {} and dest uses {}",
                                           name, theirs, own));
    return {};
}

std::uint32_t Parameters::max_exact() const {
    return static_cast<std::uint32_t>(
        explicit_threshold >= 0 ? explicit_threshold : ((register_width << log2m) + 7) / 8 / 8);
}

std::int32_t Parameters::typmod() const {
    const int cutoff = explicit_threshold < 0
                           ? kAutomaticCutoff
                           : std::bit_width(static_cast<std::uint64_t>(explicit_threshold));
    return log2m << 10 | register_width << 7 | cutoff << 1 | sparse;
}

Parameters Parameters::of_typmod(std::int32_t typmod) {
    const int cutoff = typmod >> 1 & 63;
    return {typmod >> 10 & 31, typmod >> 7 & 7,
            cutoff == kAutomaticCutoff ? -1 : std::int64_t{1} << cutoff >> 1, typmod & 1};
}

Set Set::empty(const Parameters& parameters) {
    return {
        parameters,
        false,
        {static_cast<std::uint8_t>(parameters.log2m),
         static_cast<std::uint8_t>((1 << parameters.register_width) - 1), parameters.max_exact()}};
}

Result<Set> Set::decode(std::string_view bytes, Arena& arena) {
    const auto byte = [&](std::size_t at) {
        return at < bytes.size() ? static_cast<std::uint8_t>(bytes[at]) : 0;
    };
    if (byte(0) >> 4 != 1)
        return invalid_set(fmt::format("unknown schema version {}", byte(0) >> 4));
    const int kind = byte(0) & 15;
    if (kind > kFull) return invalid_set("undefined multiset type");
    if (bytes.size() < kHeaderBytes || (kind <= kEmpty && bytes.size() > kHeaderBytes))
        return invalid_set("inconsistently sized empty multiset");
    Parameters parameters =
        Parameters::of_typmod((byte(1) & 31) << 10 | (byte(2) & 63) << 1 | (byte(2) >> 6 & 1));
    parameters.register_width = (byte(1) >> 5) + 1;
    TRY(parameters.check());
    Set set = empty(parameters);
    set.is_undefined = kind == kUndefined;
    const std::string_view data = bytes.substr(kHeaderBytes);
    if (kind == kExplicit) TRY(read_hashes(data, set, arena));
    if (kind < kSparse) return set;
    set.sketch.make_dense(arena);
    const std::span<std::uint8_t> registers = set.sketch.registers();
    const int width = parameters.register_width,
              entry = kind == kSparse ? parameters.log2m + width : width;
    if (kind == kFull ? data.size() != (registers.size() * width + 7) / 8
                      : data.size() > registers.size() * 3)
        return invalid_set("inconsistently sized compressed multiset");
    for (std::size_t i = 0; i < (kind == kFull ? registers.size() : data.size() * 8 / entry); ++i) {
        const std::uint32_t number = read_bits(data, i * entry, entry);
        std::uint8_t& held = registers[kind == kFull ? i : number >> width];
        held = std::max<std::uint8_t>(held, number & set.sketch.max_rank);
    }
    return set;
}

void Set::encode(std::string& out) const {
    const std::span<const std::uint8_t> registers = sketch.registers();
    const int width = parameters.register_width;
    const std::size_t filled =
        registers.size() - static_cast<std::size_t>(std::ranges::count(registers, 0));
    Kind kind = is_undefined ? kUndefined : sketch.hashes().empty() ? kEmpty : kExplicit;
    if (!is_undefined && sketch.is_dense)
        kind = parameters.sparse && filled * (parameters.log2m + width) < registers.size() * width
                   ? kSparse
                   : kFull;
    out +=
        {static_cast<char>(1 << 4 | kind), static_cast<char>((width - 1) << 5 | parameters.log2m),
         static_cast<char>(parameters.sparse << 6 | (parameters.typmod() >> 1 & 63))};
    if (kind == kUndefined) return;
    for (const std::int64_t hash : sketch.hashes())
        append_big(out, static_cast<std::uint64_t>(hash));
    std::size_t bits = 0;
    for (std::uint32_t i = 0; i < registers.size(); ++i) {
        if (kind == kSparse && registers[i] == 0) continue;
        append_bits(i << width | registers[i], kind == kSparse ? parameters.log2m + width : width,
                    bits, out);
    }
}

Status Set::unite(const Set& other, Arena& arena) {
    TRY(parameters.check_same(other.parameters));
    is_undefined |= other.is_undefined;
    sketch.merge(other.sketch, arena);
    return {};
}

// The estimator of Flajolet et al., with its corrections for small and large counts.
Result<std::optional<double>> Set::cardinality() const {
    if (is_undefined) return std::optional<double>();
    if (!sketch.is_dense) return std::optional(static_cast<double>(sketch.hashes().size()));
    const double count = sketch.size;
    if (count <= 8) return invalid_set("number of registers too small");
    double sum = 0, zeros = 0;
    for (const std::uint8_t rank : sketch.registers()) {
        sum += std::ldexp(1.0, -rank);
        zeros += rank == 0;
    }
    const double alpha = count == 16   ? 0.673
                         : count == 32 ? 0.697
                         : count == 64 ? 0.709
                                       : 0.7213 / (1 + 1.079 / count);
    const double estimate = alpha * count * count / sum,
                 hashes = std::ldexp(1.0, sketch.max_rank - 1 + parameters.log2m);
    if (zeros > 0 && estimate < 2.5 * count) return std::optional(count * std::log(count / zeros));
    return std::optional(estimate <= hashes / 30 ? estimate
                                                 : -hashes * std::log(1 - estimate / hashes));
}

std::string Set::describe() const {
    const std::span<const std::uint8_t> registers = sketch.registers();
    std::string text =
        is_undefined              ? "UNDEFINED"
        : sketch.is_dense         ? fmt::format("COMPRESSED, {} filled",
                                                std::ssize(registers) - std::ranges::count(registers, 0))
        : sketch.hashes().empty() ? "EMPTY,"
                                  : fmt::format("EXPLICIT, {} elements,", sketch.hashes().size());
    text += fmt::format(
        " nregs={}, nbits={}, expthresh={}{}, sparseon={}", 1 << parameters.log2m,
        parameters.register_width, parameters.explicit_threshold,
        parameters.explicit_threshold < 0 ? fmt::format("({})", parameters.max_exact()) : "",
        parameters.sparse);
    if (is_undefined || sketch.size == 0) return text;
    text += ':';
    for (std::size_t i = 0; const std::int64_t hash : sketch.hashes())
        text += fmt::format("\n{}: {:20} ", i++, hash);
    for (std::size_t i = 0; i < registers.size() / 32 * 32; ++i) {
        if (i % 32 == 0) text += fmt::format("\n{:4}: ", i);
        text += fmt::format("{:2} ", registers[i]);
    }
    return text;
}

}  // namespace aerolith::hll
