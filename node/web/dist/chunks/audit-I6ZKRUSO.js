import{a as r,b as m}from"./chunk-QOUWC2OZ.js";import"./chunk-WVUWRJYB.js";import"./chunk-S4J3WML5.js";import"./chunk-I3KDHKEH.js";import"./chunk-MH3WRS3N.js";export{m as Audit,r as search};
