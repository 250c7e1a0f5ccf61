import{a as r,b as m}from"./chunk-BV3XBNGI.js";import"./chunk-EDGNB25J.js";import"./chunk-FLPH7UQX.js";import"./chunk-DGZDQITQ.js";import"./chunk-MAHQNNBC.js";export{m as Audit,r as search};
