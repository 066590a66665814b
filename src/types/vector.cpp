#include "types/vector.h"

#include <span>

#include "common/short_bytes.h"
#include "types/append_rows.h"
#include "types/numeric/wide_numeric.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

std::size_t null_words(std::size_t capacity) {
    return (capacity + 63) / 64;
}

void move_into(std::span<std::string_view> texts, Arena& heap) {
    for (std::string_view& text : texts) {
        if (text.empty()) {
            text = {};
            continue;
        }
        char* copy = static_cast<char*>(heap.allocate(text.size(), 1));
        copy_short(copy, text);
        text = {copy, text.size()};
    }
}

}  // namespace

const std::uint32_t Vector::kAllZero[kVectorSize] = {};

Vector::Buffer::Buffer(std::size_t width, std::size_t capacity)
    : bytes(std::make_unique_for_overwrite<char[]>(width * capacity)), capacity(capacity) {}

Vector::Buffer::~Buffer() = default;

Vector::Vector(Type type, Physical physical, std::size_t capacity)
    : type_(type),
      physical_(physical),
      buffer_(std::make_shared<Buffer>(physical_width(physical), capacity)) {}

Vector::Vector(Type type, std::size_t capacity)
    : Vector(type, physical_of_type(type.oid), capacity) {}

Vector Vector::constant(const Value& value) {
    Vector vector(value.type(), 1);
    vector.set_value(0, value);
    vector.constant_ = true;
    return vector;
}

std::size_t Vector::capacity() const {
    return buffer_ ? buffer_->capacity : 0;
}

std::int64_t* Vector::make_decimals(std::size_t count, DecimalForm form) {
    ASSERT(is_flat() && physical_ == Physical::kBytes && count <= buffer_->capacity);
    if (!buffer_->decimals)
        buffer_->decimals = std::make_unique_for_overwrite<std::int64_t[]>(buffer_->capacity);
    buffer_->decimal_form = form;
    buffer_->wide_form.reset();
    buffer_->decimal_count = count;
    buffer_->needs_encoding.store(true, std::memory_order_relaxed);
    return buffer_->decimals.get();
}

__int128* Vector::make_wide_decimals(std::size_t count, DecimalForm form) {
    ASSERT(is_flat() && physical_ == Physical::kBytes && count <= buffer_->capacity);
    if (!buffer_->wide_decimals)
        buffer_->wide_decimals = std::make_unique_for_overwrite<__int128[]>(buffer_->capacity);
    buffer_->wide_form = form;
    buffer_->decimal_form.reset();
    buffer_->decimal_count = count;
    buffer_->needs_encoding.store(true, std::memory_order_relaxed);
    return buffer_->wide_decimals.get();
}

void Vector::encode_decimals() const {
    Buffer& buffer = *buffer_;
    const std::lock_guard lock(buffer.encoding);
    if (!buffer.needs_encoding.load(std::memory_order_relaxed)) return;
    if (!buffer.heap) buffer.heap = std::make_unique<Arena>(4096);
    auto* numerics = reinterpret_cast<std::string_view*>(buffer.bytes.get());
    const auto encode = [&]<class Number>(const auto& integers, int scale) {
        char* room =
            static_cast<char*>(buffer.heap->allocate(buffer.decimal_count * Number::kMaxBytes, 1));
        for (std::size_t row = 0; row < buffer.decimal_count; ++row, room += Number::kMaxBytes)
            numerics[row] = Number{integers[row], scale}.encode(room);
    };
    if (buffer.wide_form)
        encode.operator()<WideNumeric>(buffer.wide_decimals, buffer.wide_form->scale);
    else
        encode.operator()<SmallNumeric>(buffer.decimals, buffer.decimal_form->scale);
    buffer.needs_encoding.store(false, std::memory_order_release);
}

void Vector::drop_decimals() {
    encode_decimals();
    buffer_->decimal_form.reset();
    buffer_->wide_form.reset();
}

[[gnu::flatten]] Datum Vector::at(std::size_t row) const {
    VectorView rows = view();
    return dispatch_physical(physical_, [&]<class T>() { return Datum::of<T>(rows.get<T>(row)); });
}

Value Vector::value(std::size_t row) const {
    if (is_null(row)) return Value::null(type_);
    return Value::from(type_, physical_, at(row));
}

std::uint64_t* Vector::writable_nulls() {
    if (!buffer_->nulls_in_use) {
        if (!buffer_->nulls) {
            buffer_->nulls = std::make_unique<std::uint64_t[]>(null_words(buffer_->capacity));
        } else {
            std::fill_n(buffer_->nulls.get(), null_words(buffer_->capacity), 0);
        }
        buffer_->nulls_in_use = true;
    }
    return buffer_->nulls.get();
}

void Vector::set_null(std::size_t row) {
    writable_nulls()[row / 64] |= std::uint64_t{1} << (row % 64);
    if (buffer_->has_decimals()) return;
    // The value of a NULL row is never interpreted, but it is copied, so it must be initialized.
    dispatch_physical(physical_, [&]<class T>() { data<T>()[row] = T{}; });
}

void Vector::set(std::size_t row, Datum datum) {
    if (physical_ == Physical::kBytes) {
        data<std::string_view>()[row] = copy_bytes(datum.as<std::string_view>());
        return;
    }
    dispatch_physical(physical_, [&]<class T>() { data<T>()[row] = datum.as<T>(); });
}

void Vector::set_value(std::size_t row, const Value& value) {
    if (value.is_null())
        set_null(row);
    else
        set(row, value.datum());
}

Arena& Vector::heap() {
    if (!buffer_->heap) buffer_->heap = std::make_unique<Arena>(4096);
    return *buffer_->heap;
}

std::string_view Vector::copy_bytes(std::string_view bytes) {
    return heap().copy(bytes);
}

void Vector::keep_alive(const Vector& other) {
    if (other.buffer_ && other.buffer_ != buffer_) buffer_->kept_alive.push_back(other.buffer_);
}

void Vector::keep_alive(std::shared_ptr<const void> bytes) {
    buffer_->kept_alive.push_back(std::move(bytes));
}

void Vector::reserve(std::size_t capacity) {
    ASSERT(is_flat() && buffer_.use_count() == 1);
    if (capacity <= buffer_->capacity) return;
    std::unique_ptr<std::int64_t[]> decimals;
    if (buffer_->decimal_form) {
        decimals = std::make_unique_for_overwrite<std::int64_t[]>(capacity);
        std::copy_n(buffer_->decimals.get(), buffer_->decimal_count, decimals.get());
    } else {
        drop_decimals();
    }
    buffer_->decimals = std::move(decimals);
    buffer_->wide_decimals.reset();
    std::size_t width = physical_width(physical_);
    auto bytes = std::make_unique_for_overwrite<char[]>(width * capacity);
    if (!buffer_->needs_encoding.load(std::memory_order_relaxed))
        std::memcpy(bytes.get(), buffer_->bytes.get(), width * buffer_->capacity);
    buffer_->bytes = std::move(bytes);
    if (buffer_->nulls) {
        auto nulls = std::make_unique<std::uint64_t[]>(null_words(capacity));
        std::copy_n(buffer_->nulls.get(), null_words(buffer_->capacity), nulls.get());
        buffer_->nulls = std::move(nulls);
    }
    buffer_->capacity = capacity;
}

std::size_t Vector::bytes_reserved() const {
    if (!buffer_) return 0;
    return physical_width(physical_) * buffer_->capacity +
           (buffer_->nulls ? null_words(buffer_->capacity) * 8 : 0) +
           (buffer_->decimals ? buffer_->capacity * sizeof(std::int64_t) : 0) +
           (buffer_->wide_decimals ? buffer_->capacity * sizeof(__int128) : 0) +
           (buffer_->heap ? buffer_->heap->bytes_reserved() : 0);
}

void Vector::reset() {
    selection_.reset();
    constant_ = false;
    if (buffer_ && buffer_.use_count() == 1 && buffer_->capacity >= kVectorSize) {
        buffer_->nulls_in_use = false;
        buffer_->dictionary_size = 0;
        buffer_->decimal_form.reset();
        buffer_->wide_form.reset();
        buffer_->needs_encoding.store(false, std::memory_order_relaxed);
        if (buffer_->heap) buffer_->heap->clear();
        buffer_->kept_alive.clear();
        return;
    }
    std::size_t capacity = std::max(kVectorSize, buffer_ ? buffer_->capacity : 0);
    buffer_ = std::make_shared<Buffer>(physical_width(physical_), capacity);
}

Vector Vector::slice(const SelectionPtr& selection) const {
    if (constant_) return *this;
    Vector sliced = *this;
    if (!selection_) {
        sliced.selection_ = selection;
        return sliced;
    }
    auto composed = std::make_shared<Selection>(selection->size());
    std::ranges::transform(*selection, composed->begin(),
                           [of = selection_->data()](std::uint32_t row) { return of[row]; });
    sliced.selection_ = std::move(composed);
    return sliced;
}

void Vector::seal_as_dictionary(std::size_t entries) {
    ASSERT(is_flat() && buffer_.use_count() == 1 && entries <= kVectorSize);
    buffer_->dictionary_size = entries;
}

std::size_t Vector::dictionary_size() const {
    return selection_ && buffer_ ? buffer_->dictionary_size : 0;
}

Vector Vector::dictionary() const {
    Vector entries = *this;
    entries.selection_.reset();
    return entries;
}

Vector Vector::flatten(std::size_t count) const {
    Vector flat(type_, physical_, std::max(count, std::size_t{1}));
    copy_rows(*this, 0, count, flat, 0);
    return flat;
}

void copy_rows(const Vector& source, std::size_t from, std::size_t count, Vector& target,
               std::size_t at) {
    ASSERT(source.physical() == target.physical() && at + count <= target.capacity());
    VectorView rows = source.view();
    dispatch_physical(source.physical(), [&]<class T>() {
        T* to = target.data<T>() + at;
        // Copy as raw bytes, because the value of a NULL row need not be a valid T.
        if (rows.selection)
            for (std::size_t row = 0; row < count; ++row)
                std::memcpy(to + row, &rows.get<T>(from + row), sizeof(T));
        else if (count > 0)
            std::memmove(to, &rows.get_at<T>(from), count * sizeof(T));
        for (std::size_t row = 0; rows.nulls && row < count; ++row)
            if (rows.is_null(from + row)) target.set_null(at + row);
        if constexpr (std::is_same_v<T, std::string_view>) move_into({to, count}, target.heap());
    });
}

void append_rows(const Vector& source, std::size_t from, std::size_t count, Vector& target,
                 std::size_t at) {
    const std::optional<DecimalForm> form = source.decimal_form(),
                                     kept = at == 0 ? form : target.decimal_form();
    if (!form || !kept || form->scale != kept->scale)
        return copy_rows(source, from, count, target, at);
    const VectorView rows = source.decimals();
    std::int64_t* const to =
        target.make_decimals(at + count, {form->scale, std::max(form->bits, kept->bits)}) + at;
    for (std::size_t row = 0; row < count; ++row) to[row] = rows.get<std::int64_t>(from + row);
    for (std::size_t row = 0; rows.nulls && row < count; ++row)
        if (rows.is_null(from + row)) target.set_null(at + row);
}

void Chunk::select(const SelectionPtr& selection) {
    // Columns that share a selection share the composed one too: filters over joins are common.
    const std::size_t count = selection->size();
    SelectionPtr before, composed = selection;
    for (Vector& column : columns) {
        if (column.constant_) continue;
        if (column.selection_ != before) {
            before = column.selection_;
            composed = column.slice(selection).selection_;
        }
        column.selection_ = composed;
    }
    size = count;
}

}  // namespace aerolith
