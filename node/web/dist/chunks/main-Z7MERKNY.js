import"./chunk-VKK3D5VA.js";
