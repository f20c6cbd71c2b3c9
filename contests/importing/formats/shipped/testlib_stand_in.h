// Stands in for testlib.h in the checkers and interactors of systems that provide that file themselves.
// It has the calls that such programs use, with testlib's messages and exit codes. Generators and validators are not supported.
#pragma once

// Programs rely on the standard headers that testlib includes.
#include <algorithm>
#include <cctype>
#include <climits>
#include <cmath>
#include <cstdarg>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <functional>
#include <iostream>
#include <limits>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <vector>

enum TResult : int { _ok = 0, _wa = 1, _pe = 2, _fail = 3, _dirt = 4, _points = 5, _unexpected_eof = 8, _partially = 16 };
#define _pc(percent) (TResult(_partially + (percent)))

namespace stand_in {

inline std::string printed(const char *pattern, va_list values) {
    va_list again;
    va_copy(again, values);
    std::vector<char> text(std::vsnprintf(nullptr, 0, pattern, again) + 1);
    va_end(again);
    std::vsnprintf(text.data(), text.size(), pattern, values);
    return text.data();
}

[[noreturn]] inline void finish(TResult result, const std::string &message);

inline bool is_blank(int letter) { return letter == ' ' || letter == '\t' || letter == '\r' || letter == '\n'; }

// testlib's patterns, such as "[a-z]{1,10}" or "YES|NO". As there, a repetition takes all that it can, and spaces mean nothing.
class Pattern {
  public:
    explicit Pattern(const std::string &text) {
        size_t at = 0;
        read_choices(text, at);
    }

    bool matches(const std::string &word) const { return end_of_match(word, 0, true) == word.size(); }

  private:
    struct Part {
        std::vector<bool> letters = std::vector<bool>(256);
        std::vector<Pattern> group;  // One pattern in brackets, or none.
        size_t least = 1, most = 1;
    };
    std::vector<std::vector<Part>> choices;

    Pattern() {}

    void read_choices(const std::string &text, size_t &at) {
        choices.emplace_back();
        while (at < text.size() && text[at] != ')') {
            if (text[at] == ' ') {
                at++;
            } else if (text[at] == '|') {
                at++;
                choices.emplace_back();
            } else {
                Part part = read_part(text, at);
                read_count(text, at, part);
                choices.back().push_back(part);
            }
        }
    }

    static unsigned char read_letter(const std::string &text, size_t &at) {
        if (text[at] == '\\' && at + 1 < text.size()) at++;
        return text[at++];
    }

    static Part read_part(const std::string &text, size_t &at) {
        Part part;
        if (text[at] == '(') {
            part.group.push_back(Pattern());
            part.group[0].read_choices(text, ++at);
            at++;
        } else if (text[at] == '[') {
            bool is_negated = text[++at] == '^';
            at += is_negated;
            while (at < text.size() && text[at] != ']') {
                int first = read_letter(text, at), last = first;
                if (at + 1 < text.size() && text[at] == '-' && text[at + 1] != ']') last = read_letter(text, ++at);
                for (int letter = first; letter <= last; letter++) part.letters[letter] = true;
            }
            at++;
            if (is_negated) part.letters.flip();
        } else {
            part.letters[read_letter(text, at)] = true;
        }
        return part;
    }

    static void read_count(const std::string &text, size_t &at, Part &part) {
        char mark = at < text.size() ? text[at] : ' ';
        if (mark == '?' || mark == '*' || mark == '+') {
            part.least = mark == '+';
            part.most = mark == '?' ? 1 : std::string::npos;
            at++;
        } else if (mark == '{') {
            if (std::sscanf(text.c_str() + at, "{%zu ,%zu", &part.least, &part.most) < 2) part.most = part.least;
            at = std::min(text.find('}', at), text.size() - 1) + 1;
        }
    }

    size_t end_of_match(const std::string &word, size_t start, bool to_end) const {
        for (const std::vector<Part> &parts : choices) {
            size_t at = start;
            for (size_t which = 0; which < parts.size() && at != std::string::npos; which++) {
                at = end_of_part(parts[which], word, at, to_end && which + 1 == parts.size() && parts[which].most == 1);
            }
            if (to_end ? at == word.size() : at != std::string::npos) return at;
        }
        return std::string::npos;
    }

    static size_t end_of_part(const Part &part, const std::string &word, size_t at, bool to_end) {
        size_t count = 0;
        for (; count < part.most; count++) {
            size_t next = std::string::npos;
            if (!part.group.empty()) {
                next = part.group[0].end_of_match(word, at, to_end);
            } else if (at < word.size() && part.letters[(unsigned char)word[at]]) {
                next = at + 1;
            }
            if (next == at) return at;
            if (next == std::string::npos) break;
            at = next;
        }
        return count >= part.least ? at : std::string::npos;
    }
};

}  // namespace stand_in

typedef stand_in::Pattern pattern;

// Declares `message`, which is `pattern` filled with the function's further arguments.
#define STAND_IN_MESSAGE(pattern)                               \
    va_list values;                                             \
    va_start(values, pattern);                                  \
    std::string message = stand_in::printed(pattern, values);   \
    va_end(values)

inline std::string format(const char *pattern, ...) {
    STAND_IN_MESSAGE(pattern);
    return message;
}

inline std::string compress(const std::string &text) {
    return text.size() <= 64 ? text : text.substr(0, 30) + "..." + text.substr(text.size() - 31);
}

// The input, the team's output or the answer. A fault in a file of the jury's is a failure, and not a rejection.
struct InStream {
    typedef const std::string &Name;
    FILE *file = nullptr;
    bool is_teams = false;

    [[noreturn]] void quit(TResult result, const std::string &message) { stand_in::finish(is_teams ? result : _fail, message); }
    [[noreturn]] void quitf(TResult result, const char *pattern, ...) {
        STAND_IN_MESSAGE(pattern);
        quit(result, message);
    }
    void quitif(bool condition, TResult result, const char *pattern, ...) {
        if (!condition) return;
        STAND_IN_MESSAGE(pattern);
        quit(result, message);
    }
    void ensuref(bool condition, const char *pattern, ...) {
        if (condition) return;
        STAND_IN_MESSAGE(pattern);
        quit(_wa, message);
    }

    int peek() { return file ? std::ungetc(getc_unlocked(file), file) : EOF; }
    char curChar() { return peek(); }
    char readChar() { return file ? getc_unlocked(file) : EOF; }
    char nextChar() { return readChar(); }
    void skipChar() { readChar(); }
    void unreadChar(char letter) { std::ungetc((unsigned char)letter, file); }
    char readChar(char expected) {
        if (readChar() != expected) quit(_pe, format("Expected the character '%c'", expected));
        return expected;
    }
    char readSpace() { return readChar(' '); }
    void skipBlanks() {
        while (stand_in::is_blank(peek())) skipChar();
    }

    bool eof() { return peek() == EOF; }
    bool seekEof() {
        skipBlanks();
        return eof();
    }
    // Passes the line's end, if it is next.
    bool eoln() {
        if (peek() == '\r') {
            skipChar();
            if (peek() == '\n') skipChar();
            return true;
        }
        if (peek() != '\n') return eof();
        skipChar();
        return true;
    }
    bool seekEoln() {
        while (peek() == ' ' || peek() == '\t') skipChar();
        return eoln();
    }
    void readEoln() {
        if (!eoln()) quit(_pe, "Expected EOLN");
    }
    void readEof() {
        if (!eof()) quit(_pe, "Expected EOF");
    }

    std::string readWord() {
        if (seekEof()) quit(_pe, "Unexpected end of file - token expected");
        std::string word;
        while (!eof() && !stand_in::is_blank(peek())) word += readChar();
        return word;
    }
    std::string readLine() {
        std::string line;
        while (!eoln()) line += readChar();
        return line;
    }
    void nextLine() { readLine(); }
    std::string readToken() { return readWord(); }
    std::string readString() { return readLine(); }
    std::string readWord(Name pattern, Name name = "") { return matched(readWord(), pattern, name); }
    std::string readToken(Name pattern, Name name = "") { return readWord(pattern, name); }
    std::string readLine(Name pattern, Name name = "") { return matched(readLine(), pattern, name); }
    std::string readString(Name pattern, Name name = "") { return readLine(pattern, name); }
    void readWordTo(std::string &word) { word = readWord(); }
    void readTokenTo(std::string &word) { word = readWord(); }
    void readLineTo(std::string &line) { line = readLine(); }
    void readStringTo(std::string &line) { line = readLine(); }

    long long readLong() { return as_long(readWord()); }
    long long as_long(const std::string &word) {
        long long value = std::strtoll(word.c_str(), nullptr, 10);
        // Only a number's usual form is taken: not +1, 01 or -0.
        if (std::to_string(value) != word) quit(_pe, "Expected integer, but \"" + compress(word) + "\" found");
        return value;
    }
    unsigned long long readUnsignedLong() {
        std::string word = readWord();
        unsigned long long value = std::strtoull(word.c_str(), nullptr, 10);
        if (std::to_string(value) != word) quit(_pe, "Expected unsigned integer, but \"" + compress(word) + "\" found");
        return value;
    }
    int readInt() {
        long long value = readLong();
        if (value < INT_MIN || value > INT_MAX) quit(_pe, format("Expected int32, but \"%lld\" found", value));
        return value;
    }
    double readDouble() {
        std::string word = readWord();
        char *end = nullptr;
        double value = std::strtod(word.c_str(), &end);
        bool is_plain = word.find_first_not_of("0123456789.-+eE") == std::string::npos;
        if (!is_plain || *end || !std::isfinite(value)) quit(_pe, "Expected double, but \"" + compress(word) + "\" found");
        return value;
    }
    int readInteger() { return readInt(); }
    double readReal() { return readDouble(); }
    int readInt(int least, int most, Name name = "") { return within(readInt(), least, most, name); }
    int readInteger(int least, int most, Name name = "") { return readInt(least, most, name); }
    long long readLong(long long least, long long most, Name name = "") { return within(readLong(), least, most, name); }
    double readDouble(double least, double most, Name name = "") { return within(readDouble(), least, most, name); }
    double readReal(double least, double most, Name name = "") { return readDouble(least, most, name); }

    std::vector<int> readInts(int count, int least = INT_MIN, int most = INT_MAX, Name name = "", int = 1) {
        std::vector<int> values;
        while ((int)values.size() < count) values.push_back(readInt(least, most, name));
        return values;
    }
    std::vector<long long> readLongs(int count, long long least = LLONG_MIN, long long most = LLONG_MAX, Name name = "", int = 1) {
        std::vector<long long> values;
        while ((int)values.size() < count) values.push_back(readLong(least, most, name));
        return values;
    }

  private:
    template <typename Number>
    Number within(Number value, Number least, Number most, Name name) {
        if (value < least || value > most) {
            quit(_wa, name + " " + std::to_string(value) + " violates the range [" + std::to_string(least) + ", " + std::to_string(most) + "]");
        }
        return value;
    }
    std::string matched(const std::string &word, Name pattern, Name name) {
        if (!stand_in::Pattern(pattern).matches(word)) quit(_wa, name + " \"" + compress(word) + "\" does not match " + pattern);
        return word;
    }
};

static InStream inf, ouf, ans;
static std::fstream tout;

namespace stand_in {

static bool is_interactor = false;
static int test_case = -1;

inline void finish(TResult result, const std::string &message) {
    if (result == _ok && !is_interactor && !ouf.seekEof()) finish(_dirt, "Extra information in the output file");
    std::string words = "wrong output format";
    int code = 2;
    if (result >= _partially) {
        code = result - _partially;
        words = format("partially correct (%d)", code);
    } else if (result == _points) {
        code = 7;
        words = "points";
    } else if (result == _ok || result == _wa || result == _fail) {
        code = result;
        words = result == _ok ? "ok" : result == _wa ? "wrong answer" : "FAIL";
    }
    std::string place = test_case < 0 ? "" : format(" (test case %d)", test_case);
    std::fprintf(stderr, "%s %s%s\n", words.c_str(), message.c_str(), place.c_str());
    tout.close();
    std::exit(code);
}

inline FILE *opened(const char *name) {
    FILE *file = std::strcmp(name, "/dev/stdin") ? std::fopen(name, "rb") : stdin;
    if (!file) finish(_fail, format("Cannot open %s", name));
    return file;
}

}  // namespace stand_in

inline void registerTestlibCmd(int count, char *arguments[]) {
    if (count < 4) stand_in::finish(_fail, "A checker needs the input, the output and the answer");
    inf.file = stand_in::opened(arguments[1]);
    ouf.file = stand_in::opened(arguments[2]);
    ans.file = stand_in::opened(arguments[3]);
    ouf.is_teams = true;
    // UOJ's interactors start as checkers whose output file is the standard input.
    stand_in::is_interactor = ouf.file == stdin;
}

inline void registerInteraction(int count, char *arguments[]) {
    if (count < 3) stand_in::finish(_fail, "An interactor needs the input and a file to write");
    inf.file = stand_in::opened(arguments[1]);
    if (std::strcmp(arguments[2], "/dev/stdin")) tout.open(arguments[2], std::ios::out);
    if (count > 3) ans.file = stand_in::opened(arguments[3]);
    ouf.file = stdin;
    ouf.is_teams = true;
    stand_in::is_interactor = true;
}

inline long long stringToLongLong(InStream &stream, const char *word) { return stream.as_long(word); }
inline void setName(const char *, ...) {}
inline void setTestCase(int number) { stand_in::test_case = number; }
inline void unsetTestCase() { stand_in::test_case = -1; }

[[noreturn]] inline void quit(TResult result, const std::string &message) { stand_in::finish(result, message); }
[[noreturn]] inline void quitf(TResult result, const char *pattern, ...) {
    STAND_IN_MESSAGE(pattern);
    quit(result, message);
}
inline void quitif(bool condition, TResult result, const char *pattern, ...) {
    if (!condition) return;
    STAND_IN_MESSAGE(pattern);
    quit(result, message);
}
[[noreturn]] inline void quitp(double points, const std::string &message = "") { quit(_points, format("%.10f ", points) + message); }
[[noreturn]] inline void quitp(double points, const char *pattern, ...) {
    STAND_IN_MESSAGE(pattern);
    quitp(points, message);
}
inline void ensuref(bool condition, const char *pattern, ...) {
    if (condition) return;
    STAND_IN_MESSAGE(pattern);
    quit(_fail, message);
}
#define ensure(condition) ensuref(bool(condition), "Condition failed: %s", #condition)

inline double doubleDelta(double expected, double result) {
    double absolute = std::fabs(result - expected);
    return std::fabs(expected) > 1e-9 ? std::min(absolute, absolute / std::fabs(expected)) : absolute;
}
inline bool doubleCompare(double expected, double result, double tolerance) {
    if (std::isnan(expected)) return std::isnan(result);
    if (std::isinf(expected)) return expected == result;
    return std::fabs(result - expected) <= tolerance * std::max(1.0, std::fabs(expected)) + 1e-15;
}

template <typename Value>
std::string vtos(const Value &value) {
    std::ostringstream text;
    text << value;
    return text.str();
}
template <typename Value>
std::string toString(const Value &value) {
    return vtos(value);
}
template <typename Value>
[[noreturn]] void expectedButFound(TResult result, Value expected, Value found, const char *pattern = "", ...) {
    STAND_IN_MESSAGE(pattern);
    quit(result, message + " expected '" + compress(vtos(expected)) + "', but found '" + compress(vtos(found)) + "'");
}
inline std::string upperCase(std::string text) {
    for (char &letter : text) letter = std::toupper((unsigned char)letter);
    return text;
}
inline std::string lowerCase(std::string text) {
    for (char &letter : text) letter = std::tolower((unsigned char)letter);
    return text;
}
inline std::string trim(const std::string &text) {
    size_t first = text.find_first_not_of(" \t\r\n");
    return first == std::string::npos ? "" : text.substr(first, text.find_last_not_of(" \t\r\n") - first + 1);
}
inline std::string englishEnding(int number) {
    int last = number % 10;
    if (number % 100 / 10 == 1 || last < 1 || last > 3) return "th";
    return last == 1 ? "st" : last == 2 ? "nd" : "rd";
}
