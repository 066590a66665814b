#include <set>

#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/array/array.h"
#include "types/full_text/lexeme_text.h"
#include "types/full_text/tsvector.h"

namespace aerolith::fts {
namespace {

using Bytes = std::string_view;

/// Returns the non-NULL elements of a text array.
std::set<Bytes> texts_in(Bytes array) {
    std::set<Bytes> texts;
    for (auto text = ArrayView(array).elements(); text.next();)
        if (!text.is_null()) texts.insert(text.datum().as<Bytes>());
    return texts;
}

Result<int> weight_called(Bytes letter) {
    if (const std::optional<int> weight = TextReader({}, letter).weight()) return *weight;
    return error(SqlState::kInvalidParameterValue, "unrecognized weight: \"{}\"", letter);
}

/// `change` may modify each lexeme, and returns whether to keep it.
Status change_lexemes(Bytes bytes, const std::function<bool(Lexeme&)>& change, std::string& out) {
    TsVector before = TRY(TsVector::decode(bytes)), after;
    for (Lexeme& lexeme : before.lexemes)
        if (change(lexeme)) after.lexemes.push_back(std::move(lexeme));
    return after.encode(out);
}

/// Returns the number of lexemes of a tsvector, or the number of nodes of a tsquery.
std::int32_t count_parts(Bytes bytes) {
    return load_big<std::int32_t>(bytes.data());
}
Status strip(Bytes bytes, std::string& out) {
    return change_lexemes(
        bytes, [](Lexeme& lexeme) { return lexeme.positions.clear(), true; }, out);
}
Status weigh_some(Bytes bytes, Bytes letter, Bytes array, std::string& out) {
    const int weight = TRY(weight_called(letter));
    const std::set<Bytes> chosen = array.empty() ? std::set<Bytes>() : texts_in(array);
    auto weigh = [&](Lexeme& lexeme) {
        if (array.empty() || chosen.contains(lexeme.text))
            for (Position& position : lexeme.positions) position.weight = weight;
        return true;
    };
    return change_lexemes(bytes, weigh, out);
}
Status weigh_all(Bytes bytes, Bytes letter, std::string& out) {
    return weigh_some(bytes, letter, {}, out);
}
Status delete_one(Bytes bytes, Bytes text, std::string& out) {
    return change_lexemes(
        bytes, [&](Lexeme& lexeme) { return lexeme.text != text; }, out);
}
Status delete_some(Bytes bytes, Bytes array, std::string& out) {
    const std::set<Bytes> chosen = texts_in(array);
    return change_lexemes(
        bytes, [&](Lexeme& lexeme) { return !chosen.contains(lexeme.text); }, out);
}
Status keep_weights(Bytes bytes, Bytes array, std::string& out) {
    std::set<int> kept;
    for (auto letter = ArrayView(array).elements(); letter.next();) {
        if (letter.is_null())
            return Error(SqlState::kNullValueNotAllowed, "weight array may not contain nulls");
        kept.insert(TRY(weight_called(letter.datum().as<Bytes>())));
    }
    auto keep = [&](Lexeme& lexeme) {
        for (const Position& position : std::exchange(lexeme.positions, {}))
            if (kept.contains(position.weight)) lexeme.positions.push_back(position);
        return !lexeme.positions.empty();
    };
    return change_lexemes(bytes, keep, out);
}
Status concatenate(Bytes left, Bytes right, std::string& out) {
    TsVector all = TRY(TsVector::decode(left)), behind = TRY(TsVector::decode(right));
    int last = 0;
    for (const Lexeme& lexeme : all.lexemes)
        if (!lexeme.positions.empty()) last = std::max(last, lexeme.positions.back().at);
    for (Lexeme& lexeme : behind.lexemes) {
        for (Position& position : lexeme.positions) position.at += last;
        all.lexemes.push_back(std::move(lexeme));
    }
    return all.encode(out);
}
Status to_array(Bytes bytes, std::string& out) {
    const TsVector vector = TRY(TsVector::decode(bytes));
    ArrayBuilder array(type_oid::kText);
    for (const Lexeme& lexeme : vector.lexemes) array.add(Datum::of<Bytes>(lexeme.text));
    array.finish(out);
    return {};
}
Status from_array(Bytes array, std::string& out) {
    TsVector vector;
    for (auto text = ArrayView(array).elements(); text.next();) {
        if (text.is_null())
            return Error(SqlState::kNullValueNotAllowed, "lexeme array may not contain nulls");
        if (text.datum().as<Bytes>().empty())
            return Error(SqlState::kZeroLengthCharacterString,
                         "lexeme array may not contain empty strings");
        vector.lexemes.push_back({std::string(text.datum().as<Bytes>())});
    }
    return vector.encode(out);
}

constexpr FunctionSpec kVectorFunctions[] = {
    function(3711, "length(tsvector) -> integer", vectorise<count_parts>,
             "Returns the number of lexemes in a tsvector.",
             {"SELECT length('a b'::tsvector)", "2"}),
    function(3672, "numnode(tsquery) -> integer", vectorise<count_parts>,
             "Returns the number of lexemes and operators in a tsquery.",
             {"SELECT numnode('a & b')", "3"}),
    function(3623, "strip(tsvector) -> tsvector", vectorise<strip>,
             "Removes the positions and weights from a tsvector.", {"SELECT strip('a:1')", "'a'"}),
    function(3624, "setweight(tsvector, \"char\") -> tsvector", vectorise<weigh_all>,
             "Assigns a weight to every position of a tsvector.",
             {"SELECT setweight('a:1 b', 'A')", "'a':1A 'b'"}),
    function(3320, "setweight(tsvector, \"char\", text[]) -> tsvector", vectorise<weigh_some>,
             "Assigns a weight to the positions of the listed lexemes.",
             {"SELECT setweight('a:1 b:2', 'C', '{b}')", "'a':1 'b':2C"}),
    internal(3625, "tsvector_concat(tsvector, tsvector) -> tsvector", vectorise<concatenate>),
    function(3321, "ts_delete(tsvector, text) -> tsvector", vectorise<delete_one>,
             "Removes a lexeme from a tsvector.", {"SELECT ts_delete('a b', 'a')", "'b'"}),
    function(3323, "ts_delete(tsvector, text[]) -> tsvector", vectorise<delete_some>,
             "Removes the listed lexemes from a tsvector."),
    function(3326, "tsvector_to_array(tsvector) -> text[]", vectorise<to_array>,
             "Converts a tsvector to an array of lexemes.",
             {"SELECT tsvector_to_array('b:1 a')", "{a,b}"}),
    function(3327, "array_to_tsvector(text[]) -> tsvector", vectorise<from_array>,
             "Converts an array of lexemes to a tsvector.",
             {"SELECT array_to_tsvector('{b,a}')", "'a' 'b'"}),
    function(3319, "ts_filter(tsvector, \"char\"[]) -> tsvector", vectorise<keep_weights>,
             "Keeps only the positions of a tsvector that have one of the given weights.",
             {"SELECT ts_filter('a:1A,2 b:3', '{a}')", "'a':1A"}),
};

}  // namespace
}  // namespace aerolith::fts

namespace aerolith {

std::span<const FunctionSpec> full_text_vector_functions() {
    return fts::kVectorFunctions;
}

}  // namespace aerolith
