#include "storage/segments/segment_column.h"

#include "common/assert.h"
#include "common/huge_pages.h"
#include "types/numeric/small_numeric.h"

// bytes = form (u8) scale (u16) [dictionary | symbol table] block*
// block = size of its NULL bits (u32; 0: there are none), the bits, packed integers or bytes

namespace aerolith {
namespace {

using Form = SegmentColumn::Form;

/// Fills `integers` and returns the scale. Returns nullopt unless all values are small numerics of the same scale.
std::optional<int> as_decimals(std::span<const RowValue> values,
                               std::vector<std::int64_t>& integers) {
    std::optional<int> scale;
    integers.assign(values.size(), 0);
    for (std::size_t i = 0; i < values.size(); ++i) {
        if (values[i].is_null) continue;
        const std::optional<SmallNumeric> small = SmallNumeric::decode(values[i].bytes);
        if (!small || small->scale != scale.value_or(small->scale)) return std::nullopt;
        scale = small->scale;
        integers[i] = small->value;
    }
    return scale;
}

/// Chooses the encoding and writes the column header. Fills `integers` unless the result is kBytes.
Form write_column_head(const RowShape::Column& column, std::span<const RowValue> values,
                       std::vector<std::int64_t>& integers, std::string& out) {
    out.assign(3, '\0');
    if (column.kind == PhysicalKind::kFixed16) return Form::kBytes;
    if (column.kind != PhysicalKind::kVariable) {
        integers.reserve(values.size());
        for (const RowValue& value : values)
            integers.push_back(value.is_null ? 0 : signed_integer(value.bytes));
        return Form::kIntegers;
    }
    if (const auto scale = column.is_numeric ? as_decimals(values, integers) : std::nullopt) {
        store_little(out.data() + 1, static_cast<std::uint16_t>(*scale));
        return Form::kDecimals;
    }
    return Dictionary::write(values, integers, out) ? Form::kCodes : Form::kBytes;
}

void write_null_bits(std::span<const RowValue> values, std::string& out) {
    const bool has_some = std::ranges::any_of(values, &RowValue::is_null);
    const std::size_t size = has_some ? (values.size() + 63) / 64 * 8 : 0;
    append_little(out, static_cast<std::uint32_t>(size));
    out.resize(out.size() + size);
    char* bits = out.data() + out.size() - size;
    for (std::size_t i = 0; has_some && i < values.size(); ++i)
        bits[i / 8] = static_cast<char>(bits[i / 8] | values[i].is_null << i % 8);
}

/// Replaces each NULL with the preceding value, which keeps the range narrow and the runs long.
void fill_in_nulls(std::span<const RowValue> values, std::span<std::int64_t> integers) {
    const auto some = std::ranges::find(values, false, &RowValue::is_null);
    if (some == values.end()) return;
    std::int64_t before = integers.begin()[some - values.begin()];
    for (std::size_t i = 0; i < values.size(); ++i)
        before = integers[i] = values[i].is_null ? before : integers[i];
}

std::vector<std::string_view> bytes_of(std::span<const RowValue> values) {
    std::vector<std::string_view> texts(values.size());
    std::ranges::transform(values, texts.begin(), &RowValue::bytes);
    return texts;
}

/// Compresses `texts` into `codes`, points `texts` at the result and appends the symbol table to `out`. Returns false
/// if that would save too little.
bool compress(std::vector<std::string_view>& texts, std::string& codes, std::string& out) {
    const SymbolTable table = SymbolTable::train(texts);
    std::vector<std::size_t> ends{0};
    std::size_t bytes = 0;
    for (const std::string_view text : texts) {
        table.encode(text, codes);
        ends.push_back(codes.size());
        bytes += text.size();
    }
    if (codes.size() >= bytes * 3 / 4) return false;
    for (std::size_t i = 0; i < texts.size(); ++i)
        texts[i] = std::string_view(codes).substr(ends[i], ends[i + 1] - ends[i]);
    table.write(out);
    return true;
}

}  // namespace

std::int64_t signed_integer(std::string_view bytes) {
    switch (bytes.size()) {
        case 1:
            return load_little<std::int8_t>(bytes.data());
        case 2:
            return load_little<std::int16_t>(bytes.data());
        case 4:
            return load_little<std::int32_t>(bytes.data());
        default:
            return load_little<std::int64_t>(bytes.data());
    }
}

std::string SegmentColumn::write(const RowShape::Column& column, std::span<const RowValue> values,
                                 std::span<const std::uint32_t> ends, StringCompression wanted) {
    std::string out, codes;
    std::vector<std::int64_t> integers;
    Form form = write_column_head(column, values, integers, out);
    std::vector<std::string_view> texts =
        form == Form::kBytes ? bytes_of(values) : std::vector<std::string_view>();
    const bool has_texts = form == Form::kBytes;
    if (has_texts && wanted == StringCompression::kCompressed &&
        column.kind == PhysicalKind::kVariable && compress(texts, codes, out))
        form = Form::kSymbols;
    out[0] = static_cast<char>(form);
    if (has_texts) {
        std::size_t most = out.size() + ends.size() * 24 + values.size() / 8;
        for (const std::string_view text : texts) most += text.size() + sizeof(std::uint32_t);
        out.reserve(most);
        prefer_huge_pages(out.data(), out.capacity());
    }
    for (std::uint32_t begin = 0; const std::uint32_t end : ends) {
        const std::span<const RowValue> some = values.subspan(begin, end - begin);
        write_null_bits(form == Form::kCodes ? some.first(0) : some, out);
        if (has_texts) {
            PackedBytes::write(std::span(texts).subspan(begin, some.size()), out);
        } else {
            const std::span<std::int64_t> theirs = std::span(integers).subspan(begin, some.size());
            if (form != Form::kCodes) fill_in_nulls(some, theirs);
            PackedIntegers::write(theirs, out);
        }
        begin = end;
    }
    if (out.capacity() > out.size() + out.size() / 16) out.shrink_to_fit();
    return out;
}

SegmentColumn::SegmentColumn(const RowShape::Column& column, std::string bytes)
    : bytes_(std::move(bytes)),
      kind_(column.kind),
      form_(static_cast<Form>(bytes_[0])),
      scale_(load_little<std::uint16_t>(bytes_.data() + 1)) {
    std::string_view rest = std::string_view(bytes_).substr(3);
    if (form_ == Form::kCodes) dictionary_.emplace(rest);
    if (form_ == Form::kSymbols) symbols_ = std::make_unique<SymbolTable>(rest);
    while (!rest.empty()) {
        Block& block = blocks_.emplace_back();
        const auto null_bytes = load_little<std::uint32_t>(rest.data());
        if (null_bytes > 0) block.nulls = rest.data() + sizeof null_bytes;
        rest.remove_prefix(sizeof null_bytes + null_bytes);
        if (form_ == Form::kBytes || symbols_)
            block.texts = PackedBytes(rest);
        else
            block.integers = PackedIntegers(rest);
    }
}

std::size_t SegmentColumn::memory() const {
    return sizeof *this + bytes_.capacity() + blocks_.capacity() * sizeof(Block) +
           (dictionary_ ? dictionary_->entries().bytes_reserved() : 0) +
           (symbols_ ? sizeof *symbols_ : 0);
}

DecimalForm SegmentColumn::decimal_form(std::size_t block) const {
    DEBUG_ASSERT(form_ == Form::kDecimals);
    const PackedIntegers& integers = blocks_[block].integers;
    return {scale_,
            std::max(magnitude_bits(integers.least()), magnitude_bits(integers.greatest()))};
}

void SegmentColumn::unpack_nulls(std::size_t block, BlockRows rows, Vector& out) const {
    const Block& of = blocks_[block];
    if (!of.nulls) return;
    for (std::size_t first = 0; first < rows.count; first += 64) {
        const std::size_t count = std::min<std::size_t>(64, rows.count - first);
        std::uint64_t word = 0;
        if (!rows.picked && rows.from % 8 == 0 && count == 64)
            word = load_little<std::uint64_t>(of.nulls + (rows.from + first) / 8);
        else
            for (std::size_t i = 0; i < count; ++i)
                word |= std::uint64_t{of.is_null(rows[first + i])} << i;
        if (word != 0) out.writable_nulls()[first / 64] = word;
    }
}

void SegmentColumn::unpack(std::size_t block, BlockRows rows, Vector& out) const {
    DEBUG_ASSERT(form_ == Form::kIntegers || form_ == Form::kBytes || form_ == Form::kSymbols);
    const std::size_t width = physical_width(out.physical());
    const Block& of = blocks_[block];
    if (form_ == Form::kIntegers) {
        of.integers.unpack(rows, width, out.data<char>());
    } else if (out.physical() == Physical::kBytes) {
        of.texts.unpack(rows, out.data<std::string_view>());
        if (symbols_) decode({out.data<std::string_view>(), rows.count}, out.heap());
    } else {
        std::memset(out.data<char>(), 0, rows.count * width);
        for (std::size_t i = 0; i < rows.count; ++i)
            of.texts.at(rows[i]).copy(out.data<char>() + i * width, width);
    }
    unpack_nulls(block, rows, out);
}

void SegmentColumn::decode(std::span<std::string_view> texts, Arena& heap) const {
    std::size_t codes = 0;
    for (const std::string_view text : texts) codes += text.size();
    // Sized for the worst case, so most of it is never touched. Only the used part is copied to the vector.
    const auto room = std::make_unique_for_overwrite<char[]>(codes * SymbolTable::kSymbolBytes);
    char* end = room.get();
    for (std::string_view& text : texts) {
        char* const begin = std::exchange(end, symbols_->decode(text, end));
        text = {begin, end};
    }
    const char* kept = heap.copy(std::string_view(room.get(), end)).data();
    for (std::string_view& text : texts) text = {kept + (text.data() - room.get()), text.size()};
}

RowValue SegmentColumn::value(std::size_t block, std::uint32_t row, ScratchSpace& room) const {
    const Block& of = blocks_[block];
    if (of.is_null(row)) return {true};
    if (form_ == Form::kBytes) return {false, of.texts.at(row)};
    if (symbols_) {
        room.text.resize(of.texts.at(row).size() * SymbolTable::kSymbolBytes);
        return {false, {room.text.data(), symbols_->decode(of.texts.at(row), room.text.data())}};
    }
    of.integers.unpack({row, 1}, sizeof(std::int64_t), room.number.data());
    if (form_ == Form::kIntegers) return {false, {room.number.data(), fixed_size(kind_)}};
    const auto integer = load_little<std::int64_t>(room.number.data());
    if (form_ == Form::kDecimals)
        return {false, SmallNumeric{integer, scale_}.encode(room.number.data())};
    const VectorView entries = dictionary_->entries().view();
    const auto code = static_cast<std::size_t>(integer);
    return {entries.is_null(code), entries.get<std::string_view>(code)};
}

}  // namespace aerolith
