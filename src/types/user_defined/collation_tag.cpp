#include "types/user_defined/collation_tag.h"

#include "types/array/array.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

// A tagged string starts with the name between two zero bytes. A tagged array is a bytea[] of one such string.

bool takes_collation_tag(Oid type) {
    return default_class_of(type) && type_info(type).collation;
}

TaggedValue read_collation_tag(Oid type, std::string_view bytes) {
    if (type_info(base_type({type}).oid).is_array()) {
        const ArrayView array(bytes);
        ArrayView::Cursor only = array.elements();
        if (array.element_type() != type_oid::kBytea || !only.next()) return {bytes};
        bytes = only.datum().as<std::string_view>();
    }
    if (!bytes.starts_with('\0')) return {bytes};
    const std::size_t end = bytes.find('\0', 1);
    return {bytes.substr(end + 1), bytes.substr(1, end - 1)};
}

void append_with_collation_tag(Oid type, std::string_view bytes, const Collation* collation,
                               std::string& out) {
    std::string tagged = collation ? '\0' + collation->name + '\0' : std::string();
    tagged += read_collation_tag(type, bytes).value;
    if (!collation || !type_info(base_type({type}).oid).is_array()) {
        out += tagged;
        return;
    }
    ArrayBuilder array(type_oid::kBytea);
    array.add(Datum::of<std::string_view>(tagged));
    array.finish({ArrayDimension{1, 1}}, out);
}

}  // namespace aerolith
