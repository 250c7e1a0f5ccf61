import{b as r,c as m,d as p,e as t,f as e}from"./chunk-ETOC7W3X.js";import"./chunk-5IVZYVKA.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
