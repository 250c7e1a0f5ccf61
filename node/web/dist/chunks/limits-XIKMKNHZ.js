import{b as r,c as m,d as p,e as t,f as e}from"./chunk-LM6A4EQU.js";import"./chunk-KVK75O2T.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
