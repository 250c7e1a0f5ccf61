import{a as r,b as m}from"./chunk-3RMEBDS5.js";import"./chunk-F6JETYMN.js";import"./chunk-ZZQGZNNM.js";import"./chunk-7MRYMIGC.js";import"./chunk-SQCN5RSN.js";export{m as Audit,r as search};
