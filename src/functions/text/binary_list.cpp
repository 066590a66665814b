// Checksums of byte strings, and binary representations of integers.
#include <isa-l/crc.h>

#include "common/byte_numbers.h"
#include "common/bytes.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/integer/integer.h"

namespace aerolith {
namespace {

std::int64_t crc32_of_bytea(std::string_view bytes) {
    return crc32_gzip_refl(0, reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size());
}

std::int64_t crc32c_of_bytea(std::string_view bytes) {
    return ~crc32_iscsi(reinterpret_cast<unsigned char*>(const_cast<char*>(bytes.data())),
                        static_cast<int>(bytes.size()), ~0U);
}

void reverse_bytea(std::string_view bytes, std::string& out) {
    out.append(bytes.rbegin(), bytes.rend());
}

template <class T, int base>
void integer_in_base(T value, std::string& out) {
    char digits[64];
    out.append(digits, std::to_chars(digits, std::end(digits),
                                     static_cast<std::make_unsigned_t<T>>(value), base)
                           .ptr);
}

template <class T>
void integer_to_bytea(T value, std::string& out) {
    append_big(out, value);
}

template <class T>
Result<T> bytea_to_integer(std::string_view bytes) {
    if (bytes.size() > sizeof(T)) return integer_out_of_range<T>();
    return static_cast<T>(number_of_bytes(bytes));
}

constexpr FunctionSpec kBinaryFormFunctions[] = {
    function(15830, "crc32(bytea) -> bigint", vectorise<crc32_of_bytea>, "CRC-32 checksum."),
    function(15831, "crc32c(bytea) -> bigint", vectorise<crc32c_of_bytea>, "CRC-32C checksum."),
    function(15832, "reverse(bytea) -> bytea", vectorise<reverse_bytea>,
             "Reverses the order of the bytes."),
    function(15833, "to_bin(integer) -> text", vectorise<integer_in_base<std::int32_t, 2>>,
             "Converts an integer to binary.", {"SELECT to_bin(5)", "101"}),
    function(15834, "to_bin(bigint) -> text", vectorise<integer_in_base<std::int64_t, 2>>,
             "Converts an integer to binary."),
    function(15835, "to_oct(integer) -> text", vectorise<integer_in_base<std::int32_t, 8>>,
             "Converts an integer to octal."),
    function(15836, "to_oct(bigint) -> text", vectorise<integer_in_base<std::int64_t, 8>>,
             "Converts an integer to octal."),
    function(2089, "to_hex(integer) -> text", vectorise<integer_in_base<std::int32_t, 16>>,
             "Converts an integer to hexadecimal.", {"SELECT to_hex(255)", "ff"}),
    function(2090, "to_hex(bigint) -> text", vectorise<integer_in_base<std::int64_t, 16>>,
             "Converts an integer to hexadecimal.", {"SELECT to_hex(2147483648)", "80000000"}),
    internal(15837, "bytea(smallint) -> bytea", vectorise<integer_to_bytea<std::int16_t>>),
    internal(15838, "bytea(integer) -> bytea", vectorise<integer_to_bytea<std::int32_t>>),
    internal(15839, "bytea(bigint) -> bytea", vectorise<integer_to_bytea<std::int64_t>>),
    internal(15840, "int2(bytea) -> smallint", vectorise<bytea_to_integer<std::int16_t>>),
    internal(15841, "int4(bytea) -> integer", vectorise<bytea_to_integer<std::int32_t>>),
    internal(15842, "int8(bytea) -> bigint", vectorise<bytea_to_integer<std::int64_t>>),
};

}  // namespace

std::span<const FunctionSpec> binary_form_functions() {
    return kBinaryFormFunctions;
}

}  // namespace aerolith
