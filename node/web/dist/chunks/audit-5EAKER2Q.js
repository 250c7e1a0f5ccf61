import{a as r,b as m}from"./chunk-FGOFVAUG.js";import"./chunk-USXG5MZC.js";import"./chunk-WFRB2EKV.js";import"./chunk-42NKHF6A.js";import"./chunk-EDSO6CUV.js";export{m as Audit,r as search};
