#include "executor/rows/current_layout.h"

#include "common/oid.h"
#include "types/array/array.h"
#include "types/range/multirange.h"
#include "types/record/record.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

Status check_current_layout(Oid type, Datum value) {
    if (type < kFirstUserOid) return {};
    const TypeInfo& info = type_info(base_type({type}).oid);
    if (info.is_array()) {
        const ArrayView array(value.as<std::string_view>());
        for (ArrayView::Cursor element = array.elements(); element.next();)
            if (!element.is_null()) TRY(check_current_layout(info.element, element.datum()));
    }
    if (find_range_type(info.oid)) {
        const Multirange all = ranges_of(value.as<std::string_view>());
        for (const Range& range : all.ranges)
            for (const RangeBound& bound : {range.lower, range.upper})
                if (!bound.is_infinite)
                    TRY(check_current_layout(range.facts->element, bound.value));
    }
    if (info.kind != 'c') return {};
    const std::vector<RecordField> fields = read_record(value.as<std::string_view>());
    const std::vector<RowTypeField>& declared = row_type_fields(info);
    if (fields.size() != declared.size())
        return error(SqlState::kDatatypeMismatch,
                     "cannot store a value of type {} that was created before the type was altered",
                     info.sql_name);
    for (std::size_t i = 0; i < fields.size(); ++i) {
        TRY(check_field_type(fields[i], declared[i].type.oid, i));
        if (!fields[i].is_null) TRY(check_current_layout(declared[i].type.oid, fields[i].value));
    }
    return {};
}

}  // namespace aerolith
