# damage.py: overwrites bytes in inverted indexes of a stopped test server.
#
# usage: damage.py DATA_DIRECTORY
# Each input line is "FILE NAME KIND PLACE HEX ...". The first page of that kind is changed.
import struct
import sys
from pathlib import Path

PAGE, CONTENT, KIND = 8192, 24, 8188

for line in sys.stdin:
    file, _, kind, place, digits = line.split()[:5]
    path = Path(sys.argv[1], file)
    data = bytearray(path.read_bytes())
    page = next(at for at in range(0, len(data), PAGE) if struct.unpack_from("H", data, at + KIND)[0] == int(kind))
    start, new = page + CONTENT + int(place), bytes.fromhex(digits)
    data[start : start + len(new)] = new
    path.write_bytes(data)
